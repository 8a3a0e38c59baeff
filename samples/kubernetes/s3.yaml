# Two replicas with their log in S3. Set the image, bucket and region before you apply this file.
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
      backend = s3
      s3 { bucket = example-orders, region = eu-central-1 }
      # Only commands such as "status" need these addresses. Further replicas need not be listed.
      members { orders-0 = "orders-0.orders:7101", orders-1 = "orders-1.orders:7101" }
      listen = "0.0.0.0"
      tls { certificate = tls/node.pem, key = tls/node.key, authority = tls/authority.pem }
      http = "0.0.0.0:9464"
      data-dir = /var/lib/quorate
    }
---
# Grant this account access to the bucket, for example with EKS Pod Identity.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: orders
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
  replicas: 2
  # Any replica can serve the group, so none should wait for another to start.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: orders}
  template:
    metadata:
      labels: {app: orders}
    spec:
      serviceAccountName: orders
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
      containers:
        - name: quorate
          image: example.com/quorate:1
          workingDir: /run/quorate
          args:
            - serve
            - --config=/etc/quorate/quorate.conf
            - --node=$(POD_NAME)
            - --join=$(POD_NAME).orders:7101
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
        # With S3, the data directory is only a cache. Replace it with a persistent volume before
        # you run "admin switch-backend", or deleting the pods will delete the group's data.
        - {name: data, emptyDir: {}}
