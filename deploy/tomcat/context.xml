<?xml version="1.0" encoding="UTF-8"?>
<Context>
    <Manager className="sessionmesh.tomcat.MeshManager" allow="*" keyFile="/run/secrets/tomcat-key" passwordFile="/run/secrets/redis-password"/>
</Context>
