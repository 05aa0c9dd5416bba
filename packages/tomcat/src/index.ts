/**
 * `@session-mesh/tomcat`: the jars that keep Tomcat's sessions in the mesh, and how they are made.
 *
 * The manager's Java source is in `src/main/java/sessionmesh/tomcat`.
 */
export { placeCollections, placeJars } from "./place-jars.js";
export {
  compileJar,
  librariesOf,
  TOMCATS,
  TomcatJarError,
  tomcatLibraries,
  type TomcatLine,
} from "./compile-jar.js";
