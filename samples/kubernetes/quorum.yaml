# Three replicas with Raft, VSR or Paxos. Set the image before you apply this file.
# It needs the Secret "orders-tls", and then "quorate init". See docs/operating/deployment.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: orders
data:
  quorate.conf: |
    quorate {
      group = orders
      bootstrap = never
      backend = raft
      members {
        orders-0 = "orders-0.orders:7101"
        orders-1 = "orders-1.orders:7101"
        orders-2 = "orders-2.orders:7101"
      }
      listen = "0.0.0.0"
      tls { certificate = tls/node.pem, key = tls/node.key, authority = tls/authority.pem }
      http = "0.0.0.0:9464"
      data-dir = /var/lib/quorate
    }
---
apiVersion: v1
kind: Service
metadata:
  name: orders
spec:
  clusterIP: None
  # Replicas must find each other before they can become ready.
  publishNotReadyAddresses: true
  selector: {app: orders}
  ports:
    # Without appProtocol, Istio infers plaintext HTTP/2 from the name, which breaks TLS.
    - {name: grpc, port: 7101, appProtocol: tcp}
    - {name: http, port: 9464}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orders
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: orders}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orders
spec:
  serviceName: orders
  replicas: 3
  # The default policy waits for the first pod, which cannot become ready without the others.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: orders}
  template:
    metadata:
      labels: {app: orders}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          # DoNotSchedule enforces the spread, but requires nodes that have a zone label.
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: orders}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: orders}
      initContainers:
        # Keeps the replica stopped while its volume is empty or the ConfigMap has the key
        # "hold-<pod name>", so that you can run "init", "recover" or "admin restore" on the volume.
        # Never run "init" automatically: after a lost volume it could create a second group.
        - name: maintenance
          image: example.com/quorate:1
          workingDir: /run/quorate
          command:
            - sh
            - -c
            - |
              identity=/var/lib/quorate/orders/$(POD_NAME)/identity
              if [ ! -e "$identity" ]; then
                echo "the volume is empty; waiting for init, recover or admin restore"
                until [ -e "$identity" ]; do sleep 1; done
                sleep 5 # Let that command exit.
              fi
              while [ -e /etc/quorate/hold-$(POD_NAME) ]; do sleep 1; done
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/quorate, readOnly: true}
            - {name: tls, mountPath: /run/quorate/tls, readOnly: true}
            - {name: data, mountPath: /var/lib/quorate}
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: quorate
          image: example.com/quorate:1
          workingDir: /run/quorate
          args:
            - serve
            - --config=/etc/quorate/quorate.conf
            - --node=$(POD_NAME)
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          resources:
            # There is no CPU limit, because throttling delays heartbeats.
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          ports:
            - {name: grpc, containerPort: 7101}
            - {name: http, containerPort: 9464}
          readinessProbe:
            httpGet: {path: /ready, port: http}
            # Lets the pod's old address expire from DNS caches before the next pod is stopped.
            initialDelaySeconds: 40
            periodSeconds: 2
          # A restart does not fix what /health reports, so only check that the process responds.
          livenessProbe:
            httpGet: {path: /metrics, port: http}
            timeoutSeconds: 5
            failureThreshold: 12
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/quorate, readOnly: true}
            - {name: tls, mountPath: /run/quorate/tls, readOnly: true}
            - {name: data, mountPath: /var/lib/quorate}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: config, configMap: {name: orders}}
        - {name: tls, secret: {secretName: orders-tls, defaultMode: 0440}}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
