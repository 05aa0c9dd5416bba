# Replace each value with its own output of `openssl rand -hex 32`, and keep the file out of git.
# Each installation needs its own values, and keeps them. The pods refuse to start with these.
apiVersion: v1
kind: Secret
metadata:
  name: app-mesh
stringData:
  secret: CHANGE-ME
  cookie-secret: CHANGE-ME
