package shop;

import jakarta.persistence.EntityManager;
import jakarta.servlet.http.HttpSession;
import java.util.List;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.annotation.AuthenticationPrincipal;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import shop.Entities.Club;
import shop.Entities.Customer;
import shop.Entities.Invoice;
import shop.Entities.Player;
import shop.Entities.Product;

/** Puts entities that Hibernate has loaded from a database into the session. */
@RestController
@Transactional
class EntityPages {
  @Autowired private EntityManager database;
  @Autowired private Customers customers;

  @GetMapping("/entities/healthy")
  public void storeHealthy(HttpSession session) {
    Product product = new Product();
    product.seller = customers.save(new Customer());
    insert(product);
    session.setAttribute("product", database.find(Product.class, product.id));
  }

  @GetMapping("/entities/fragile")
  public void storeFragile(HttpSession session) {
    Invoice invoice = new Invoice();
    Player player = new Player();
    player.club = new Club();
    insert(invoice, player.club, player);
    session.setAttribute("invoices", List.of(database.find(Invoice.class, invoice.number)));
    session.setAttribute("player", database.find(Player.class, player.id));
    Customer customer = customers.findAll().get(0);
    SecurityContextHolder.getContext()
        .setAuthentication(new UsernamePasswordAuthenticationToken(customer, null, List.of()));
  }

  @GetMapping("/entities")
  public String show(HttpSession session, @AuthenticationPrincipal Customer customer) {
    Invoice invoice = (Invoice) ((List<?>) session.getAttribute("invoices")).get(0);
    Player player = (Player) session.getAttribute("player");
    Product product = (Product) session.getAttribute("product");
    return "customer=%s invoice=%s player=%s product=%s"
        .formatted(customer.getId(), invoice.number, player == null ? null : player.id, product.id);
  }

  private void insert(Object... entities) {
    for (Object each : entities) database.persist(each);
    database.flush();
    database.clear();
  }
}
