#!/usr/bin/env bash
# Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
#
# Applies samples/kubernetes to a real control plane in a private network namespace, and checks
# that the controllers start, update and protect the pods as the manual says. There is no kubelet:
# this script sets the status of the pods. KubernetesSampleTest runs the replicas themselves.
#
# Requires Linux, root, openssl, etcd, kube-apiserver, kube-controller-manager and kubectl.

set -euo pipefail
[ "${1:-}" = --isolated ] || exec unshare --net "$0" --isolated
ip link set lo up

samples=$(cd "$(dirname "$0")/../../samples/kubernetes" && pwd)
work=$(mktemp -d)
servers=()
trap 'kill -9 "${servers[@]}"; rm -rf "$work"' EXIT
cd "$work"
export KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache

start() {
  "$@" > "$1.log" 2>&1 &
  servers+=($!)
  disown
}

fail() {
  tail -n 5 ./*.log >&2
  echo "failed: $*" >&2
  exit 1
}

await() {
  local deadline=$((SECONDS + 120))
  until "$@" > await.log 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "$*"
    sleep 1
  done
}

# has OBJECT FIELD VALUE
has() {
  [ "$(kubectl get "$1" -o "jsonpath={$2}")" = "$3" ]
}

mark_ready() {
  kubectl patch "pod/orders-$1" --subresource=status \
    -p '{"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}}'
}

start_control_plane() {
  openssl genrsa -out accounts.key 2048
  echo 'test,admin,admin,system:masters' > tokens.csv
  start etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
  start kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir=. --token-auth-file=tokens.csv \
    --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none \
    --service-account-issuer=test --service-account-key-file=accounts.key \
    --service-account-signing-key-file=accounts.key
  await test -s apiserver.crt
  kubectl config set-cluster test --server=https://127.0.0.1:6443 --certificate-authority=apiserver.crt
  kubectl config set-credentials admin --token=test
  kubectl config set-context test --cluster=test --user=admin
  kubectl config use-context test
  await kubectl get --raw /readyz
  start kube-controller-manager --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0 \
    --controllers=statefulset,disruption,serviceaccount
}

# check SAMPLE REPLICAS
check() {
  local replicas=$2 pod
  kubectl create namespace "$1"
  kubectl label namespace "$1" pod-security.kubernetes.io/enforce=restricted
  kubectl config set-context test --namespace="$1"
  kubectl apply --validate=strict --warnings-as-errors -f "$samples/$1.yaml"

  # All pods are created although none is ready.
  await has statefulset/orders .status.replicas "$replicas"
  for ((pod = 0; pod < replicas; pod++)); do
    mark_ready $pod
  done
  await has pdb/orders .status.disruptionsAllowed 1

  # Both a rolling update and evictions wait for the replaced pod.
  kubectl set image statefulset/orders '*=example.com/quorate:2'
  for ((pod = replicas - 1; pod >= 0; pod--)); do
    await has "pod/orders-$pod" '.spec.containers[0].image' example.com/quorate:2
    await has pdb/orders .status.disruptionsAllowed 0
    await has statefulset/orders .status.updatedReplicas $((replicas - pod))
    mark_ready $pod
  done
  await has statefulset/orders .status.readyReplicas "$replicas"

  # An update stalls if its first pod never becomes ready. The steps of the upgrade complete it.
  kubectl set image statefulset/orders '*=example.com/quorate:3'
  await has "pod/orders-$((replicas - 1))" '.spec.containers[0].image' example.com/quorate:3
  await has statefulset/orders .status.updatedReplicas 1
  kubectl scale statefulset/orders --replicas=0
  kubectl wait --for=delete pod -l app=orders --timeout=5m
  kubectl set image statefulset/orders '*=example.com/quorate:3'
  kubectl scale statefulset/orders --replicas="$replicas"
  for ((pod = 0; pod < replicas; pod++)); do
    await has "pod/orders-$pod" '.spec.containers[0].image' example.com/quorate:3
    mark_ready $pod
  done
  kubectl rollout status statefulset/orders --timeout=2m
}

start_control_plane
check quorum 3
check s3 2
echo "all checks passed"
