/** Makes `target` the `this` of a subclass, which can then add private fields to it. */
export class Extension {
  constructor(target: object) {
    return target;
  }
}
