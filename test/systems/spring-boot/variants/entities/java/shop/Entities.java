package shop;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Version;
import java.io.Serializable;
import java.util.HashSet;
import java.util.Set;
import org.springframework.data.jpa.domain.AbstractPersistable;

/** Three common shapes of entities that break in a failover, and one that survives it. */
interface Entities {
  @Entity(name = "Customer")
  class Customer extends AbstractPersistable<Long> implements Serializable {}

  @MappedSuperclass
  class Numbered {
    @Id @GeneratedValue Long number;
    @Version int version;
  }

  @Entity(name = "Invoice")
  class Invoice extends Numbered implements Serializable {}

  @MappedSuperclass
  class Shareable implements Serializable {
    @Id @GeneratedValue Long id;
  }

  @Entity(name = "Club")
  class Club extends Shareable {
    @OneToMany(mappedBy = "club", fetch = FetchType.EAGER)
    Set<Player> players = new HashSet<>();
  }

  @Entity(name = "Player")
  class Player extends Shareable {
    @ManyToOne Club club;
    String name = "bob";

    @Override
    public int hashCode() {
      return name.hashCode();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Player player && name.equals(player.name);
    }
  }

  /** It holds a proxy and a collection that Hibernate has not loaded. */
  @Entity(name = "Product")
  class Product extends Shareable {
    @ManyToOne(fetch = FetchType.LAZY)
    Customer seller;

    @OneToMany Set<Invoice> invoices = new HashSet<>();
  }
}
