package shop;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.web.context.HttpSessionSecurityContextRepository;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import sessionmesh.tomcat.MeshUsers;

/** Logs a user out everywhere but in the caller's browser, as the guide says. */
@RestController
class Passwords {
  private final MeshUsers users;
  private final SessionRegistry registry;

  Passwords(MeshUsers users, SessionRegistry registry) {
    this.users = users;
    this.registry = registry;
  }

  @GetMapping("/{setup}/own/password")
  void change(HttpServletRequest request, HttpServletResponse response) {
    SecurityContext context = SecurityContextHolder.getContext();
    users.logOut(context.getAuthentication().getName());
    new HttpSessionSecurityContextRepository().saveContext(context, request, response);
    registry.registerNewSession(
        request.getSession().getId(), context.getAuthentication().getPrincipal());
  }
}
