package dev.millrace.signin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPSearchException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResult;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// A connection to an LDAP directory or an Active Directory, as its search account. Filters are
/// built from values, never from text that a person has typed. All methods fail as
/// [ProviderFailures] says. Not thread-safe.
public final class LdapDirectory implements AutoCloseable {
  private static final String ACTIVE_DIRECTORY_CAPABILITY = "1.2.840.113556.1.4.800";
  private static final int ACCOUNT_DISABLED_FLAG = 2;

  /// Active Directory counts time from 1601, in units of 100 ns.
  private static final long MILLIS_FROM_1601_TO_1970 = 11_644_473_600_000L;

  /// OpenLDAP's value for a lock by an administrator. A lock after wrong passwords is no departure.
  private static final String LOCKED_FOR_GOOD = "000001010000Z";

  /// A person, and the place of the entry.
  public record Found(String dn, ExternalPerson person) {}

  private final SignInSettings settings;
  private final Clock clock;
  private final LdapConnector connector;
  private final LDAPConnection connection;
  private final boolean activeDirectory;
  private final String base;
  private final LdapGroups groups;

  /// Connects.
  public LdapDirectory(SignInSettings settings, Clock clock) {
    this.settings = settings;
    this.clock = clock;
    this.connector = new LdapConnector(settings);
    this.connection = connector.connect();
    try {
      if (settings.has(SignInKey.LDAP_BIND_DN)) {
        connection.bind(
            settings.text(SignInKey.LDAP_BIND_DN), settings.text(SignInKey.LDAP_BIND_PASSWORD));
      }
      Entry root =
          Objects.requireNonNullElse(
              connection.getEntry(
                  "", "supportedCapabilities", "defaultNamingContext", "namingContexts"),
              new Entry(""));
      List<String> contexts =
          Stream.of("defaultNamingContext", "namingContexts")
              .flatMap(name -> values(root, name))
              .toList();
      this.activeDirectory =
          root.hasAttributeValue("supportedCapabilities", ACTIVE_DIRECTORY_CAPABILITY);
      this.base =
          settings.has(SignInKey.LDAP_BASE_DN) || contexts.isEmpty()
              ? settings.text(SignInKey.LDAP_BASE_DN)
              : contexts.getFirst();
      this.groups =
          new LdapGroups(
              connection, activeDirectory, contextOf(base, contexts), settings.ldapGroups());
    } catch (LDAPException e) {
      connection.close();
      throw failure(e);
    } catch (RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  /// Groups usually lie beside the people, so they are searched from the top.
  private static String contextOf(String base, List<String> contexts) throws LDAPException {
    for (String context : contexts) {
      if (DN.isAncestorOf(context, base, true)) {
        return context;
      }
    }
    return base;
  }

  static Optional<Filter> filter(String text) {
    try {
      return Optional.of(Filter.create(text));
    } catch (LDAPException _) {
      return Optional.empty();
    }
  }

  /// The kind of the directory and the place of its people, for an administrator.
  public String describe() {
    return (activeDirectory ? "Active Directory" : "LDAP")
        + " at "
        + connection.getHostPort()
        + (connection.getSSLSession() == null ? ", not encrypted" : ", encrypted")
        + ", people under "
        + base;
  }

  /// What is wrong with the groups that the settings name.
  public List<String> warnings() {
    return groups.warnings();
  }

  /// The one person with this name, `DOMAIN\name` or e-mail address.
  public Optional<Found> byName(String typed) {
    String name = activeDirectory ? typed.substring(typed.indexOf('\\') + 1) : typed;
    // In this order, an address that a person may edit can't hide the name of another.
    List<String> attributes =
        name.contains("@")
            ? List.of(nameAttribute(), "userPrincipalName", "mail")
            : List.of(nameAttribute());
    return attributes.stream()
        .filter(_ -> !name.isEmpty())
        .map(attribute -> people(Filter.createEqualityFilter(attribute, name)))
        .filter(found -> !found.isEmpty())
        .findFirst()
        .filter(found -> found.size() == 1)
        .map(found -> read(found.getFirst()));
  }

  /// The person with this [ExternalPerson#subject].
  public Optional<Found> bySubject(String subject) {
    Filter filter =
        activeDirectory && subject.matches("[0-9a-f]{32}")
            ? Filter.createEqualityFilter(idAttribute(), HexFormat.of().parseHex(subject))
            : Filter.createEqualityFilter(idAttribute(), subject);
    return people(filter).stream().findFirst().map(this::read);
  }

  /// Fails unless the search account sees a person other than itself. A directory answers an
  /// account without rights as if it were empty.
  public void requirePeople() {
    String own = settings.text(SignInKey.LDAP_BIND_DN).replace(" ", "");
    if (people(Filter.createPresenceFilter(idAttribute())).stream()
        .allMatch(entry -> entry.getDN().replace(" ", "").equalsIgnoreCase(own))) {
      throw ProviderFailures.of(
          "directory",
          "it shows no person with " + nameAttribute() + " and " + idAttribute() + " under " + base,
          "check ldap.base-dn, ldap.user-filter and the rights of the search account");
    }
  }

  /// Whether the directory accepts this password for a person.
  public boolean accepts(Found found, String password) {
    if (password.isEmpty()) {
      return false; // It would be an anonymous bind, which may succeed (RFC 4513, 5.1.2).
    }
    try (LDAPConnection own = connector.connect()) {
      own.bind(found.dn(), password);
      return true;
    } catch (LDAPException e) {
      if (List.of(
              ResultCode.INVALID_CREDENTIALS,
              ResultCode.INAPPROPRIATE_AUTHENTICATION,
              ResultCode.UNWILLING_TO_PERFORM,
              ResultCode.CONSTRAINT_VIOLATION)
          .contains(e.getResultCode())) {
        return false;
      }
      throw failure(e);
    }
  }

  /// At most two of the people who match.
  private List<SearchResultEntry> people(Filter wanted) {
    List<Filter> all =
        new ArrayList<>(List.of(wanted, Filter.createPresenceFilter(nameAttribute())));
    if (activeDirectory) {
      all.add(Filter.createEqualityFilter("objectCategory", "person"));
    }
    if (settings.has(SignInKey.LDAP_USER_FILTER)) {
      all.add(filter(settings.text(SignInKey.LDAP_USER_FILTER)).orElseThrow());
    }
    var request =
        new SearchRequest(
            base,
            SearchScope.SUB,
            Filter.createANDFilter(all),
            idAttribute(),
            nameAttribute(),
            "displayName",
            "cn",
            "mail",
            "uid",
            "gidNumber",
            "userAccountControl",
            "accountExpires",
            "pwdAccountLockedTime",
            "nsAccountLock");
    request.setSizeLimit(2);
    try {
      return entries(connection.search(request));
    } catch (LDAPSearchException e) {
      if (e.getResultCode().equals(ResultCode.SIZE_LIMIT_EXCEEDED) && e.getEntryCount() > 1) {
        return entries(e.getSearchResult());
      }
      throw failure(e);
    }
  }

  private Found read(Entry entry) {
    byte[] id = entry.getAttributeValueBytes(idAttribute());
    if (id == null || (activeDirectory && !entry.hasAttribute("userAccountControl"))) {
      throw hidden(entry, id == null ? idAttribute() : "userAccountControl");
    }
    try {
      return new Found(
          entry.getDN(),
          new ExternalPerson(
              ExternalPerson.LDAP,
              activeDirectory ? Text.hex(id) : new String(id, UTF_8),
              first(entry, nameAttribute()),
              first(entry, "displayName", "cn"),
              first(entry, "mail"),
              groups.of(entry),
              isEnabled(entry)));
    } catch (LDAPException e) {
      throw failure(e);
    }
  }

  private boolean isEnabled(Entry entry) {
    long flags =
        Objects.requireNonNullElse(entry.getAttributeValueAsLong("userAccountControl"), 0L);
    long expires = Objects.requireNonNullElse(entry.getAttributeValueAsLong("accountExpires"), 0L);
    return (flags & ACCOUNT_DISABLED_FLAG) == 0
        && (expires == 0 || expires / 10_000 - MILLIS_FROM_1601_TO_1970 > clock.currentMillis())
        && !first(entry, "pwdAccountLockedTime").equals(LOCKED_FOR_GOOD)
        && !first(entry, "nsAccountLock").equalsIgnoreCase("true");
  }

  private String idAttribute() {
    return activeDirectory ? "objectGUID" : "entryUUID";
  }

  private String nameAttribute() {
    if (settings.has(SignInKey.LDAP_NAME_ATTRIBUTE)) {
      return settings.text(SignInKey.LDAP_NAME_ATTRIBUTE);
    }
    return activeDirectory ? "sAMAccountName" : "uid";
  }

  static List<SearchResultEntry> entries(SearchResult result) {
    return Objects.requireNonNull(result.getSearchEntries());
  }

  static Stream<String> values(Entry entry, String attribute) {
    return Stream.ofNullable(entry.getAttributeValues(attribute)).flatMap(Arrays::stream);
  }

  private static String first(Entry entry, String... attributes) {
    return Stream.of(attributes).flatMap(name -> values(entry, name)).findFirst().orElse("");
  }

  static MillraceException hidden(Entry entry, String attribute) {
    return ProviderFailures.of(
        "directory",
        "it does not show " + attribute + " of " + entry.getDN(),
        "let the search account read this attribute");
  }

  private static MillraceException failure(LDAPException e) {
    String remedy =
        switch (e.getResultCode().intValue()) {
          case ResultCode.INVALID_CREDENTIALS_INT_VALUE,
              ResultCode.PARAM_ERROR_INT_VALUE,
              ResultCode.OPERATIONS_ERROR_INT_VALUE,
              ResultCode.INAPPROPRIATE_AUTHENTICATION_INT_VALUE ->
              "check ldap.bind-dn and ldap.bind-password";
          case ResultCode.INVALID_DN_SYNTAX_INT_VALUE -> "check ldap.bind-dn and ldap.base-dn";
          case ResultCode.NO_SUCH_OBJECT_INT_VALUE, ResultCode.REFERRAL_INT_VALUE ->
              "check ldap.base-dn, and the rights of the search account";
          case ResultCode.STRONG_AUTH_REQUIRED_INT_VALUE,
              ResultCode.CONFIDENTIALITY_REQUIRED_INT_VALUE ->
              "use ldaps://, or set ldap.start-tls to on";
          default -> "check the server";
        };
    String detail = e.getDiagnosticMessage() == null ? "" : " (" + e.getDiagnosticMessage() + ")";
    return ProviderFailures.of("directory", e.getResultCode().getName() + detail, remedy);
  }

  @Override
  public void close() {
    connection.close();
  }
}
