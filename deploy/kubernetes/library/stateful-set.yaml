apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: app
spec:
  serviceName: app-mesh
  replicas: 3
  podManagementPolicy: Parallel
  # DNS caches answers for 30 s. After this time, the next new pod is told of this one.
  minReadySeconds: 35
  selector:
    matchLabels:
      app: app
  template:
    metadata:
      labels:
        app: app
    spec:
      # Longer than `deadlineMs` of drainOnSignal (25 s).
      terminationGracePeriodSeconds: 35
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: app
      containers:
        - name: app
          image: registry.example.org/app
          command: [node, server.mjs]
          env:
            - name: MESH_HOST
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: MESH_SEEDS
              value: app-mesh:7946
            - name: MESH_SECRET
              valueFrom: { secretKeyRef: { name: app-mesh, key: secret } }
            - name: COOKIE_SECRET
              valueFrom: { secretKeyRef: { name: app-mesh, key: cookie-secret } }
            # The sessions last while any pod runs. A directory needs a volume for each pod.
            - name: SESSION_MESH_STORAGE_DATA_DIR
              value: "off"
            # In a StatefulSet, a pod's successor starts only after it has ended.
            - name: SESSION_MESH_DRAIN_AWAIT_SUCCESSOR
              value: "false"
          ports:
            - { name: http, containerPort: 3000 }
            - { name: mesh, containerPort: 7946 }
          startupProbe:
            httpGet: { path: /healthz, port: 3000 }
            periodSeconds: 1
            failureThreshold: 600
          readinessProbe:
            httpGet: { path: /readyz, port: 3000 }
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 2
          livenessProbe:
            httpGet: { path: /healthz, port: 3000 }
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            requests: { cpu: 100m, memory: 512Mi }
            # The node sizes its own limits to this.
            limits: { memory: 512Mi }
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            # For the socket that `session-mesh status` asks.
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
