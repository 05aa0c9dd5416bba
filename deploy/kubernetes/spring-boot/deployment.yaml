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
      # For `notice-ms` and `drain-ms` (27 s), Spring's shutdown (30 s) and the sidecar's (25 s).
      terminationGracePeriodSeconds: 90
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
      initContainers:
        # With this restartPolicy (Kubernetes 1.29), it starts before the app and stops after it.
        - name: session-mesh
          image: registry.example.org/session-mesh
          restartPolicy: Always
          command: [session-mesh, serve]
          env:
            - name: SESSION_MESH_NODE
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: SESSION_MESH_LISTEN_HOST
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: SESSION_MESH_LISTEN_PORT
              value: "7946"
            - name: SESSION_MESH_SEEDS
              value: app-mesh:7946
            - name: SESSION_MESH_SECRET
              valueFrom: { secretKeyRef: { name: app-mesh, key: secret } }
            - name: SESSION_MESH_ID_KEY
              valueFrom: { secretKeyRef: { name: app-mesh, key: id-key } }
            - name: SESSION_MESH_REDIS_PASSWORD
              valueFrom: { secretKeyRef: { name: app-mesh, key: redis-password } }
            # All addresses of both families: `kubectl port-forward` connects to loopback.
            - name: SESSION_MESH_ADMIN_HOST
              value: "::"
            - name: SESSION_MESH_ADMIN_PORT
              value: "9464"
            - name: SESSION_MESH_ADMIN_TOKEN
              valueFrom: { secretKeyRef: { name: app-mesh, key: admin-token } }
            - name: SESSION_MESH_ADMIN_OPEN_PROBES
              value: "true"
            # The app has stopped by then, so no request needs this time.
            - name: SESSION_MESH_DRAIN_READINESS_DELAY_MS
              value: "0"
          ports:
            - { name: mesh, containerPort: 7946 }
            - { name: admin, containerPort: 9464 }
          startupProbe:
            httpGet: { path: /readyz, port: 9464 }
            periodSeconds: 1
            failureThreshold: 600
          readinessProbe:
            httpGet: { path: /readyz, port: 9464 }
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 2
          livenessProbe:
            httpGet: { path: /healthz, port: 9464 }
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
            - { name: sidecar-tmp, mountPath: /tmp }
      containers:
        - name: app
          image: registry.example.org/boot-app
          env:
            - { name: SESSION_MESH_KEY_FILE, value: /run/keys/tomcat-key }
            - { name: SESSION_MESH_PASSWORD_FILE, value: /run/keys/redis-password }
            - { name: SESSION_MESH_SEALED, value: "true" }
          ports:
            - { name: http, containerPort: 8080 }
          readinessProbe:
            # With Actuator, /actuator/health/readiness works too.
            httpGet: { path: /META-INF/session-mesh/ready, port: 8080 }
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 2
          resources:
            requests: { cpu: 250m, memory: 1Gi }
            limits: { memory: 1Gi }
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - { name: app-keys, mountPath: /run/keys, readOnly: true }
            - { name: app-tmp, mountPath: /tmp }
      volumes:
        - { name: sidecar-tmp, emptyDir: {} }
        - { name: app-tmp, emptyDir: {} }
        - name: app-keys
          secret:
            secretName: app-mesh
            items:
              - { key: tomcat-key, path: tomcat-key }
              - { key: redis-password, path: redis-password }
