/** Sessions of Tomcat 11 in the mesh. */
import { describeTomcat } from "./version.suite.js";

describeTomcat("11");
