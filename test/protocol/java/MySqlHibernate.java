import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.cfg.Configuration;
import org.hibernate.exception.ConstraintViolationException;
import org.hibernate.type.SqlTypes;

/** Hibernate makes an application's tables over MySQL's protocol, changes them and works with its entities. */
public final class MySqlHibernate {
  enum State { NEW, PAID, SENT }

  @Entity(name = "Person")
  static class Person {
    @Id @GeneratedValue(strategy = GenerationType.IDENTITY) Long id;
    @Column(unique = true, nullable = false, length = 80) String name;
    @Lob @Column(length = 100000) String story;
    @ElementCollection List<String> phones = new ArrayList<>();
    @OneToMany(mappedBy = "person", cascade = CascadeType.ALL, orphanRemoval = true)
    List<Purchase> purchases = new ArrayList<>();
  }

  @Entity(name = "Purchase")
  static class Purchase {
    // A table stands in for the sequence.
    @Id @GeneratedValue Long id;
    @Version int version;
    @ManyToOne(optional = false) Person person;
    @Enumerated(EnumType.STRING) State state = State.NEW;
    @Enumerated(EnumType.ORDINAL) State earlier = State.PAID;
    @Column(precision = 10, scale = 2) BigDecimal total;
    @Lob byte[] receipt;
    @JdbcTypeCode(SqlTypes.JSON) Map<String, Object> data;
    boolean gift;
    UUID code = new UUID(1, -1);
    Instant made = Instant.parse("2024-02-29T12:00:00.000004Z");
  }

  // The same table later, with one more column.
  @Entity(name = "Person")
  static class LaterPerson {
    @Id @GeneratedValue(strategy = GenerationType.IDENTITY) Long id;
    @Column(unique = true, nullable = false, length = 120) String name;
    @Enumerated(EnumType.STRING) State mood;
  }

  static SessionFactory open(String address, String change, Class<?>... entities) {
    Configuration configuration = new Configuration()
        .setProperty("hibernate.connection.url", address)
        .setProperty("hibernate.hbm2ddl.auto", change)
        // Otherwise a statement that fails while tables are made is only logged.
        .setProperty("hibernate.hbm2ddl.halt_on_error", "true")
        .setProperty("hibernate.jdbc.batch_size", "20");
    for (Class<?> entity : entities) configuration.addAnnotatedClass(entity);
    return configuration.buildSessionFactory();
  }

  static void fill(Session session) {
    Person ann = new Person();
    ann.name = "Ann";
    ann.story = "\u00c4 long story. ".repeat(1000);
    ann.phones.addAll(List.of("1", "2"));
    for (int number = 1; number <= 3; number++) {
      Purchase purchase = new Purchase();
      purchase.person = ann;
      purchase.total = BigDecimal.valueOf(number);
      purchase.receipt = new byte[] {0, (byte) number, -1};
      purchase.data = Map.of("size", number);
      purchase.gift = number == 3;
      ann.purchases.add(purchase);
    }
    session.persist(ann);
  }

  static void read(Session session) {
    Person ann = session.createQuery("from Person p left join fetch p.purchases where p.name = :name", Person.class)
        .setParameter("name", "ann").getSingleResult();
    Parts.check(List.of(ann.story.length(), ann.phones.size()), List.of(14000, 2));
    ann.purchases.sort((left, right) -> left.total.compareTo(right.total));
    Purchase last = ann.purchases.get(2);
    Parts.check(last.receipt, new byte[] {0, 3, -1});
    Parts.check(List.of(last.data, last.gift), List.of(Map.of("size", 3), true));
    Parts.check(List.of(last.code, last.made), List.of(new Purchase().code, new Purchase().made));
    last.state = State.SENT;
    ann.purchases.remove(0);
  }

  static void query(Session session) {
    Parts.check(session.createQuery("select count(*) from Purchase where state = SENT and gift and year(made) = 2024",
        Long.class).getSingleResult(), 1L);
    Parts.check(session.createQuery("select sum(q.total) from Person p join p.purchases q group by p.name having count(*) > 1",
        BigDecimal.class).getSingleResult(), new BigDecimal("5.00"));
    Parts.check(session.createQuery("from Purchase order by total desc", Purchase.class).setFirstResult(1).setMaxResults(1)
        .setLockMode(LockModeType.PESSIMISTIC_WRITE).getSingleResult().total, new BigDecimal("2.00"));
    Parts.check(session.createMutationQuery("update Purchase set state = PAID where earlier = PAID and person.name = 'Ann'")
        .executeUpdate(), 2);
  }

  static void fail(SessionFactory factory) throws Exception {
    Person again = new Person();
    again.name = "ANN";
    Parts.check(Parts.failure(ConstraintViolationException.class,
        () -> factory.inTransaction(session -> session.persist(again))).getErrorCode(), 1062);
    Purchase stale = factory.fromTransaction(
        session -> session.createQuery("from Purchase", Purchase.class).setMaxResults(1).getSingleResult());
    factory.inTransaction(session -> session.find(Purchase.class, stale.id).total = BigDecimal.TEN);
    Parts.failure(OptimisticLockException.class, () -> factory.inTransaction(session -> session.merge(stale)));
  }

  public static void main(String[] arguments) {
    Logger.getLogger("org.hibernate").setLevel(Level.SEVERE);
    Parts.part("work", () -> {
      try (SessionFactory factory = open(arguments[0], "create-only", Person.class, Purchase.class)) {
        factory.inTransaction(MySqlHibernate::fill);
        factory.inTransaction(MySqlHibernate::read);
        factory.inTransaction(MySqlHibernate::query);
        fail(factory);
      }
    });
    Parts.part("validate", () -> open(arguments[0], "validate", Person.class, Purchase.class).close());
    Parts.part("update", () -> {
      try (SessionFactory factory = open(arguments[0], "update", LaterPerson.class)) {
        factory.inTransaction(session -> {
          LaterPerson ann = session.createQuery("from Person", LaterPerson.class).getSingleResult();
          ann.name = "n".repeat(120);
          ann.mood = State.NEW;
        });
      }
    });
    Parts.part("drop", () -> open(arguments[0], "drop", Person.class, Purchase.class).close());
  }
}
