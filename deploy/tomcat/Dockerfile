# Tomcat with the Manager. Put your application beside this file as ROOT.war, then:
#   docker build -t registry.example.org/shop:1 deploy/tomcat
FROM registry.example.org/session-mesh:0.22.0 AS sidecar
RUN ["session-mesh", "tomcat-jar", "/tmp/jars"]

FROM tomcat:10.1-jre21
COPY --from=sidecar /tmp/jars/session-mesh-tomcat10.jar lib/
COPY context.xml conf/
COPY *.war webapps/
# The root is read-only at run time, so Tomcat runs each war without unpacking it.
# With bindOnInit="false", its port is open only while it serves.
RUN sed -i 's/unpackWARs="true"/unpackWARs="false"/' conf/server.xml \
 && sed -i 's/<Connector /&bindOnInit="false" /' conf/server.xml \
 && mkdir -p conf/Catalina/localhost
USER 10001:10001
CMD ["catalina.sh", "run"]
