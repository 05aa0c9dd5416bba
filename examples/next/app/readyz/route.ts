export { readyz as GET } from "../../session";
