package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.context.annotation.Import;
import org.springframework.security.core.session.SessionRegistry;
import sessionmesh.tomcat.MeshUsers;

/** An application's own test of its controllers, with no setting. */
@WebMvcTest
@Import(Cart.class)
class SliceTest {
  @Test
  void starts(@Autowired MeshUsers users, @Autowired SessionRegistry registry) {
    assertEquals(0, users.logOut("ada").ended());
    assertEquals(List.of(), registry.getAllPrincipals());
  }
}
