<?xml version="1.0" encoding="UTF-8"?>
<web-app xmlns="http://xmlns.jcp.org/xml/ns/javaee" version="4.0" metadata-complete="true">
  <servlet>
    <servlet-name>logins</servlet-name>
    <servlet-class>logins.Logins</servlet-class>
  </servlet>
  <servlet-mapping>
    <servlet-name>logins</servlet-name>
    <url-pattern>/*</url-pattern>
  </servlet-mapping>
</web-app>
