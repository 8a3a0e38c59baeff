# Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
"""Increments the key "visits" exactly COUNT times, even if replicas fail.

Usage: PYTHONPATH=stubs python3 counter.py COUNT HOST:PORT...

First generate the stubs from the directory PROTO that contains quorate/v1:
  mkdir stubs
  python3 -m grpc_tools.protoc -I PROTO --python_out=stubs --grpc_python_out=stubs \\
    quorate/v1/log.proto quorate/v1/kv.proto
"""

import collections
import sys
import time

import grpc
from quorate.v1 import kv_pb2, log_pb2
from quorate.v1.kv_pb2_grpc import KvStub
from quorate.v1.log_pb2_grpc import LogStub

RETRY = {"UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "RESOURCE_EXHAUSTED"}

if len(sys.argv) < 3 or not sys.argv[1].isdecimal():
    sys.exit(__doc__)
channels = collections.deque(grpc.insecure_channel(address) for address in sys.argv[2:])


def call(stub, method, request):
    """Sends the same request to one replica after another until it gets an answer."""
    while True:
        try:
            return getattr(stub(channels[0]), method)(request, timeout=5)
        except grpc.RpcError as error:
            if error.code().name not in RETRY:
                sys.exit(f"{error.code().name}: {error.details()}")
            print("retrying:", error.details(), file=sys.stderr)
            channels.rotate(-1)
            time.sleep(0.1)


session = call(LogStub, "OpenSession", log_pb2.OpenSessionRequest())
for n in range(1, int(sys.argv[1]) + 1):
    request = kv_pb2.IncrementRequest(
        session=session.token, sequence=n, first_pending=n, key="visits", delta=1)
    print(call(KvStub, "Increment", request).value, flush=True)
call(LogStub, "CloseSession", session)
