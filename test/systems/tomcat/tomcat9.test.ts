/** Sessions of Tomcat 9 in the mesh. */
import { describeTomcat } from "./release.suite.js";

describeTomcat("9");
