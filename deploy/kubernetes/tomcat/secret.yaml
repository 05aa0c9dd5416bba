# Replace each value with its own output of `openssl rand -hex 32`, and keep the file out of git.
# Each installation needs its own values, and keeps them. The pods refuse to start with these.
apiVersion: v1
kind: Secret
metadata:
  name: shop-mesh
stringData:
  secret: CHANGE-ME
  id-key: CHANGE-ME
  redis-password: CHANGE-ME
  admin-token: CHANGE-ME
  tomcat-key: CHANGE-ME
