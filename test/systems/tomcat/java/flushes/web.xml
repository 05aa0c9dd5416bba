<?xml version="1.0" encoding="UTF-8"?>
<web-app xmlns="http://xmlns.jcp.org/xml/ns/javaee" version="4.0" metadata-complete="true">
  <distributable/>
  <servlet>
    <servlet-name>flushes</servlet-name>
    <servlet-class>flushes.Flushes</servlet-class>
  </servlet>
  <servlet-mapping>
    <servlet-name>flushes</servlet-name>
    <url-pattern>/</url-pattern>
  </servlet-mapping>
</web-app>
