export { readyz as loader } from "../../session.js";
