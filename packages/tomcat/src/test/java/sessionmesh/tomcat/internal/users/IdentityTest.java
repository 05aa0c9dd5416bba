package sessionmesh.tomcat.internal.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Collection;
import java.util.EventListener;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.GrantedAuthority;
import org.springframework.security.core.authority.SimpleGrantedAuthority;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.oauth2.core.oidc.OidcIdToken;
import org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser;
import org.springframework.security.web.authentication.switchuser.SwitchUserGrantedAuthority;

class IdentityTest {
  @Test
  void userNameMayBeAStringANumberOrAUuid() {
    for (Object each : List.of("ann", 42, new UUID(1, 2))) {
      assertEquals(each.toString(), Identity.nameOf(each));
    }
    assertThrows(
        IllegalArgumentException.class, () -> Identity.of(name -> List.of(), "user", null));
  }

  @Test
  void emptyOrNullNameMeansNoUser() {
    assertNull(Identity.of("", null).user);
    assertNull(Identity.of(null, null).user);
    assertEquals("bob", bobSwitchedFrom("").actor.user);
  }

  @Test
  void attributesAreIgnoredUnlessUserAttributeIsConfigured() {
    assertEquals("ann", Identity.of(name -> "bob", "", () -> "ann").user);
  }

  @Test
  void findsTheImpersonatingUserAmongOtherAuthorities() {
    assertEquals("ann", bobSwitchedFrom("ann").actor.user);
  }

  @Test
  void readsAnAuthenticationWhoseAuthoritiesAreNull() {
    Authentication own =
        new TestingAuthenticationToken("ann", null) {
          @Override
          public Collection<GrantedAuthority> getAuthorities() {
            return null;
          }
        };
    assertEquals("ann", identityOf(own).user);
  }

  @Test
  void oidcTokenWithSeveralAudiencesAndNoSidIsIndexedUnderItsAuthorizedParty() {
    Map<String, Object> claims =
        Map.of("iss", "provider", "aud", List.of("api", "shop"), "azp", "shop", "sub", "ann");
    assertAliasAtShop(claims);
  }

  @Test
  void oidcTokenWithOneAudienceIsIndexedUnderThatClient() {
    assertAliasAtShop(Map.of("iss", "provider", "aud", List.of("shop"), "sub", "ann"));
  }

  @Test
  void readsASecurityContextSubclassWithAdditionalInterfaces() {
    class OwnContext extends SecurityContextImpl implements EventListener {}
    OwnContext context = new OwnContext();
    context.setAuthentication(new TestingAuthenticationToken("ann", null));
    assertEquals("ann", Identity.of(name -> context, "", null).user);
  }

  private static void assertAliasAtShop(Map<String, Object> claims) {
    Object principal = new DefaultOidcUser(null, new OidcIdToken("t", null, null, claims));
    assertEquals(
        List.of(Identity.aliasOf(claims, "shop", "sub")), Identity.of("ann", principal).aliases);
  }

  private static Identity bobSwitchedFrom(String actor) {
    List<GrantedAuthority> authorities =
        List.of(
            new SimpleGrantedAuthority("customer"),
            new SwitchUserGrantedAuthority("was", new TestingAuthenticationToken(actor, null)));
    return identityOf(new TestingAuthenticationToken("bob", null, authorities));
  }

  private static Identity identityOf(Authentication login) {
    return Identity.of(name -> new SecurityContextImpl(login), "", null);
  }
}
