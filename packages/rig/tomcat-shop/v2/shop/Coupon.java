package shop;

import java.io.Serializable;

/** Version 2 gives every visitor a coupon. Version 1 lacks this class. */
final class Coupon implements Serializable {
  private static final long serialVersionUID = 1;
  final String code;

  Coupon(String code) {
    this.code = code;
  }
}
