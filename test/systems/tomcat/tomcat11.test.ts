/** Sessions of Tomcat 11 in the mesh. */
import { describeTomcat } from "./release.suite.js";

describeTomcat("11");
