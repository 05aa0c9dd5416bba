/** Sessions of Tomcat 10 in the mesh. */
import { describeTomcat } from "./release.suite.js";

describeTomcat("10");
