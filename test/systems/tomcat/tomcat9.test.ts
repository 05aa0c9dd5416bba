/** Sessions of Tomcat 9 in the mesh. */
import { describeTomcat } from "./version.suite.js";

describeTomcat("9");
