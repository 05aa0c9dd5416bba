# A Node app with the library. In the root of the clone, after `npm run pack`:
#   docker build -f deploy/app/Dockerfile -t registry.example.org/app:1 .
FROM node:24-slim
WORKDIR /app
COPY session-mesh-0.22.0.tgz ./
RUN npm install express@5 lmdb@3 ./session-mesh-0.22.0.tgz
COPY deploy/app/server.mjs ./
ENV NODE_ENV=production
USER 10001:10001
# Not `npm start`: SIGTERM must reach Node.
CMD ["node", "server.mjs"]
