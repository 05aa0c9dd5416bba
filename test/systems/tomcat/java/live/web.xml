<?xml version="1.0" encoding="UTF-8"?>
<web-app xmlns="http://xmlns.jcp.org/xml/ns/javaee" version="4.0" metadata-complete="true">
  <listener>
    <listener-class>live.Events</listener-class>
  </listener>
  <servlet>
    <servlet-name>pages</servlet-name>
    <servlet-class>live.Pages</servlet-class>
  </servlet>
  <servlet-mapping>
    <servlet-name>pages</servlet-name>
    <url-pattern>/*</url-pattern>
  </servlet-mapping>
</web-app>
