apiVersion: apps/v1
kind: Deployment
metadata:
  name: app
spec:
  replicas: 3
  strategy:
    # A pod stops only when its successor has the sessions.
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  # At this pace, a cached answer of DNS still lists a pod that runs.
  minReadySeconds: 20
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
          env:
            - name: SESSION_MESH_LISTEN_HOST
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: SESSION_MESH_SEEDS
              value: app-mesh:7946
            - name: SESSION_MESH_SECRET
              valueFrom: { secretKeyRef: { name: app-mesh, key: secret } }
            - name: SESSION_MESH_ID_KEY
              valueFrom: { secretKeyRef: { name: app-mesh, key: id-key } }
            # The sessions last while any pod runs. A directory needs a volume for each pod.
            - name: SESSION_MESH_STORAGE_DATA_DIR
              value: "off"
            - name: COOKIE_SECRET
              valueFrom: { secretKeyRef: { name: app-mesh, key: cookie-secret } }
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
