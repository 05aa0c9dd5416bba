# The sidecar. In the root of the clone, after `npm run pack`:
#   docker build -f deploy/Dockerfile -t registry.example.org/session-mesh:0.22.0 .
FROM debian:13-slim
COPY session-mesh_0.22.0_*.deb /tmp/
RUN apt-get update \
 && apt-get install -y --no-install-recommends /tmp/session-mesh_*.deb \
 && rm -rf /tmp/*.deb /var/lib/apt/lists/* \
 && install -d -o 10001 -g 10001 -m 700 /data
USER 10001:10001
EXPOSE 7946 9464
ENTRYPOINT ["session-mesh"]
CMD ["serve"]
