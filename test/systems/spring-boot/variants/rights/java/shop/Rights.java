package shop;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.web.authentication.logout.SecurityContextLogoutHandler;
import org.springframework.security.web.context.HttpSessionSecurityContextRepository;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Pages that change a user's rights. The user is an admin only in organization 1. */
@RestController
@RequestMapping("/usual/rights")
class Rights {
  @GetMapping("/show")
  String show(Authentication user, HttpSession session) {
    return user == null ? "nobody" : user.getAuthorities() + " in " + session.getAttribute("org");
  }

  /** Saves the login that the session already has, as many filters do. */
  @GetMapping("/refresh")
  void refresh(Authentication user, HttpServletRequest request, HttpServletResponse response) {
    new HttpSessionSecurityContextRepository()
        .saveContext(new SecurityContextImpl(user), request, response);
    Gates.pass("after");
  }

  @GetMapping("/switch")
  void switchTo(
      @RequestParam int org,
      Authentication user,
      HttpServletRequest request,
      HttpServletResponse response) {
    var roles = AuthorityUtils.createAuthorityList(org == 1 ? "admin" : "guest");
    request.getSession().setAttribute("org", org);
    var login = UsernamePasswordAuthenticationToken.authenticated(user.getName(), null, roles);
    refresh(login, request, response);
  }

  @GetMapping("/leave")
  void leave(Authentication user, HttpServletRequest request, HttpServletResponse response) {
    var logout = new SecurityContextLogoutHandler();
    logout.setInvalidateHttpSession(false);
    logout.logout(request, response, user);
  }
}
