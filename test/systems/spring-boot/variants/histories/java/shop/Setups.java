package shop;

import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.SavedRequestAwareAuthenticationSuccessHandler;
import org.springframework.security.web.csrf.CookieCsrfTokenRepository;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.security.web.session.HttpSessionEventPublisher;

/** Usual ways to set up Spring Security. The first part of a path selects one. */
@Configuration
class Setups {
  private final Cart cart;

  Setups(Cart cart) {
    this.cart = cart;
  }

  @Bean
  @ConditionalOnMissingClass("sessionmesh.tomcat.MeshManager")
  HttpSessionEventPublisher publisher() {
    return new HttpSessionEventPublisher();
  }

  @Bean
  UserDetailsService users() {
    return name -> {
      Gates.pass("before");
      return User.withUsername(name).password("{noop}demo").roles("USER").build();
    };
  }

  @Bean
  SecurityFilterChain usual(HttpSecurity http) throws Exception {
    return common(http, "/usual").build();
  }

  /** The same, with the guide's advice for sites without sticky routing. */
  @Bean
  SecurityFilterChain touch(HttpSecurity http) throws Exception {
    return common(http, "/touch").build();
  }

  @Bean
  SecurityFilterChain single(HttpSecurity http) throws Exception {
    return common(http, "/single")
        .sessionManagement(each -> each.maximumSessions(1).expiredUrl("/single/login?expired"))
        .build();
  }

  @Bean
  SecurityFilterChain refuse(HttpSecurity http) throws Exception {
    return common(http, "/refuse")
        .logout(out -> out.deleteCookies("JSESSIONID"))
        .sessionManagement(
            each ->
                each.invalidSessionUrl("/refuse/login?invalid")
                    .maximumSessions(1)
                    .maxSessionsPreventsLogin(true))
        .build();
  }

  @Bean
  SecurityFilterChain migrate(HttpSecurity http) throws Exception {
    return common(http, "/migrate")
        .sessionManagement(
            each ->
                each.sessionFixation(fixation -> fixation.migrateSession())
                    .maximumSessions(1)
                    .expiredUrl("/migrate/login?expired"))
        .build();
  }

  @Bean
  SecurityFilterChain cookie(HttpSecurity http) throws Exception {
    return common(http, "/cookie")
        .csrf(csrf -> csrf.csrfTokenRepository(new CookieCsrfTokenRepository()))
        .build();
  }

  private HttpSecurity common(HttpSecurity http, String root) throws Exception {
    var success = new SavedRequestAwareAuthenticationSuccessHandler();
    success.setDefaultTargetUrl(root + "/home");
    return http.securityMatcher(root + "/**")
        .authorizeHttpRequests(
            all -> all.requestMatchers(root + "/own/**").authenticated().anyRequest().permitAll())
        .formLogin(
            form ->
                form.loginPage(root + "/login")
                    .successHandler(
                        (request, response, user) -> {
                          if ("/touch".equals(root)) {
                            cart.items();
                            ((CsrfToken) request.getAttribute("_csrf")).getToken();
                          }
                          Gates.pass("after");
                          success.onAuthenticationSuccess(request, response, user);
                        }))
        .logout(
            out ->
                out.logoutUrl(root + "/logout")
                    .addLogoutHandler((request, response, user) -> Gates.pass("before"))
                    .logoutSuccessHandler(
                        (request, response, user) -> {
                          Gates.pass("after");
                          response.sendRedirect(root + "/login?logout");
                        }));
  }
}
