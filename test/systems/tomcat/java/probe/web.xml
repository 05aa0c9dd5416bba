<?xml version="1.0" encoding="UTF-8"?>
<web-app xmlns="http://xmlns.jcp.org/xml/ns/javaee" version="3.1">
  <distributable/>
  <listener><listener-class>probe.Events</listener-class></listener>
  <filter>
    <filter-name>csrf</filter-name>
    <filter-class>org.apache.catalina.filters.CsrfPreventionFilter</filter-class>
    <init-param><param-name>entryPoints</param-name><param-value>/csrf/form</param-value></init-param>
  </filter>
  <filter-mapping><filter-name>csrf</filter-name><url-pattern>/csrf/*</url-pattern></filter-mapping>
  <servlet><servlet-name>probe</servlet-name><servlet-class>probe.Probe</servlet-class></servlet>
  <servlet-mapping><servlet-name>probe</servlet-name><url-pattern>/*</url-pattern></servlet-mapping>
  <servlet>
    <servlet-name>stress</servlet-name>
    <servlet-class>probe.Stress</servlet-class>
    <async-supported>true</async-supported>
  </servlet>
  <servlet-mapping><servlet-name>stress</servlet-name><url-pattern>/stress/*</url-pattern></servlet-mapping>
  <security-constraint>
    <web-resource-collection>
      <web-resource-name>secret</web-resource-name>
      <url-pattern>/secret/*</url-pattern>
    </web-resource-collection>
    <auth-constraint><role-name>user</role-name></auth-constraint>
  </security-constraint>
  <login-config><auth-method>BASIC</auth-method></login-config>
  <security-role><role-name>user</role-name></security-role>
</web-app>
