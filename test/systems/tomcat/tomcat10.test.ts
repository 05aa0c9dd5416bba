/** Sessions of Tomcat 10 in the mesh. */
import { describeTomcat } from "./version.suite.js";

describeTomcat("10");
