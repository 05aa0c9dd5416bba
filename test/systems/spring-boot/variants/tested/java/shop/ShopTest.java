package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import sessionmesh.tomcat.MeshUsers;

/** An application's own test, with a real Tomcat and no setting. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
class ShopTest {
  @Test
  void starts(@Autowired MeshUsers users) {
    assertEquals(0, users.logOut("ada").ended());
  }
}
