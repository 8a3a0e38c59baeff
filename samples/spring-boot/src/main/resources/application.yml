# Set quorate.node to n1, n2 or n3 when you start an instance.
quorate:
  # The keys are listed in docs/operating/configuration.md.
  settings:
    group: sequences
    backend: raft
    data-dir: ${DATA_DIR:data}
    members:
      n1: 127.0.0.1:7501
      n2: 127.0.0.1:7502
      n3: 127.0.0.1:7503
    sessions:
      expire-after: 10 min

server:
  address: 127.0.0.1

management:
  endpoints.web.exposure.include: [health, prometheus]
  endpoint.health:
    show-details: always
    # Keep the replica out of the liveness group: a restart does not restore a lost quorum.
    group.readiness.include: [readinessState, quorate]

---
# This profile restricts access to the gRPC port. See docs/operating/security.md.
spring.config.activate.on-profile: access
quorate:
  settings:
    grpc:
      token-file: ${REPLICA_TOKEN_FILE}
    access:
      read: [anybody]
      operate:
        - replica
        - admin
      tokens:
        replica: ${REPLICA_TOKEN_SHA256}
        admin: ${ADMIN_TOKEN_SHA256}
