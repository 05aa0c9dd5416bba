<?xml version="1.0" encoding="UTF-8"?>
<Context>
    <Manager className="sessionmesh.tomcat.MeshManager" allow="*" keyFile="/run/keys/tomcat-key" passwordFile="/run/keys/redis-password" sealed="true"/>
</Context>
