<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="6.0" metadata-complete="true">
  <distributable/>
  <session-config><session-timeout>30</session-timeout></session-config>
  <servlet><servlet-name>pages</servlet-name><servlet-class>lists.Lists</servlet-class></servlet>
  <servlet-mapping><servlet-name>pages</servlet-name><url-pattern>/*</url-pattern></servlet-mapping>
</web-app>
