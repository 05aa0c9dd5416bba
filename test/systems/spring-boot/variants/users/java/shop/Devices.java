package shop;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.annotation.RegisteredOAuth2AuthorizedClient;
import org.springframework.security.oauth2.core.oidc.user.OidcUser;
import org.springframework.security.web.context.HttpSessionSecurityContextRepository;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** What applications do to a login by code. */
@RestController
class Devices {
  private final UserDetailsService users;

  Devices(UserDetailsService users) {
    this.users = users;
  }

  @PostMapping("/device/become")
  void become(String username, HttpServletRequest request, HttpServletResponse response) {
    var user =
        UsernamePasswordAuthenticationToken.authenticated(
            users.loadUserByUsername(username), null, List.of());
    new HttpSessionSecurityContextRepository()
        .saveContext(new SecurityContextImpl(user), request, response);
  }

  @PostMapping("/device/rename")
  void rename(HttpServletRequest request) {
    request.changeSessionId();
  }

  /** Spring refreshes the tokens in order to supply the argument. */
  @PostMapping("/device/refresh")
  String refresh(@RegisteredOAuth2AuthorizedClient("local") OAuth2AuthorizedClient client) {
    Object principal = SecurityContextHolder.getContext().getAuthentication().getPrincipal();
    return principal instanceof OidcUser user && !user.hasClaim("sid") ? "no sid" : "unchanged";
  }
}
