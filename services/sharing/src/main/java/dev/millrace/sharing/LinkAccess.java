package dev.millrace.sharing;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Files;
import dev.millrace.client.LinkPlan;
import dev.millrace.client.OpenObject;
import dev.millrace.client.PublicLinks;
import dev.millrace.client.PublicLinks.About;
import dev.millrace.client.PublicLinks.Entry;
import dev.millrace.client.PublicLinks.Listing;
import dev.millrace.client.access.Caller;
import dev.millrace.client.archive.FolderZip;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.RetentionOperations;
import dev.millrace.client.operation.SignInOperations;
import dev.millrace.content.SharedReads;
import dev.millrace.model.ByteRange;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.net.storage.Grants;
import dev.millrace.records.Handlers;
import dev.millrace.records.Row;
import dev.millrace.sharing.LinkUsage.Admission;
import dev.millrace.sharing.StoredLink.Target;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves one visitor's request to a share link: file details, a listing, a preview, a download or
/// a ZIP archive. `LinkGuard` creates an instance after it has checked the link's token, password
/// and expiry. This class audits each action, counts downloads against the link's limit, and keeps
/// names from the store out of error messages. Not thread-safe.
///
/// `link.terms().limit()` is the link's download limit, if it has one. `link.uploads()` is present
/// only for an upload link, which never serves files.
final class LinkAccess implements PublicLinks.OpenLink {
  private static final Logger LOG = LoggerFactory.getLogger(LinkAccess.class);
  static final int PAGE_ENTRIES = 200;

  private final Links links;
  private final Files files;
  private final SharedReads reads;
  private final Handlers handlers;
  private final String id;
  private final StoredLink link;
  private final Target target;
  private final Caller visitor;

  /// A temporary token that the visitor can send instead of the link's password, or an empty string
  /// if the link has no password.
  private final String pass;

  /// Adds a range request to the store's download count for a version. The store counts requests
  /// for a whole version itself. This count is separate from the link's own download count.
  private final Consumer<ObjectInfo> partialDownloadCounter;

  LinkAccess(
      Links links,
      Row<StoredLink> row,
      Caller visitor,
      String pass,
      Consumer<ObjectInfo> partialDownloadCounter,
      SharedReads reads,
      Handlers handlers) {
    this.handlers = handlers;
    this.reads = reads;
    this.links = links;
    this.files = links.parts().files();
    this.id = row.key();
    this.link = row.value();
    this.target = link.target();
    this.visitor = visitor;
    this.pass = pass;
    this.partialDownloadCounter = partialDownloadCounter;
  }

  @Override
  public About about() {
    String fullPath = target.bucket() + "/" + target.path();
    String name = target.folder() ? fullPath.substring(0, fullPath.length() - 1) : fullPath;
    return new About(
        link.userId().equals(Caller.HOME.id()) ? Optional.empty() : Optional.of(link.userName()),
        target.name().orElse(name.substring(name.lastIndexOf('/') + 1)),
        target.folder(),
        link.terms().expiresMillis(),
        link.terms().limit(),
        link.usage().downloads());
  }

  @Override
  public Optional<String> sharedByFullName() {
    return about()
        .sharedBy()
        .map(name -> new AccountOperations.OfUser(Optional.of(name)))
        .flatMap(user ->
            LinkErrors.hidingNames(
                    () -> handlers.call(Caller.HOME, SignInOperations.GET_PROFILE, user))
                .fullName());
  }

  /// Returns the time until which the retention settings keep the file, if that is before the link
  /// expires.
  @Override
  public Optional<Long> fileEndMillis() {
    if (target.folder()) {
      return Optional.empty();
    }
    var file =
        new RetentionOperations.OfVersion(
            target.bucket(), new ObjectKey(target.path()), target.version());
    return LinkErrors.hidingNames(() -> handlers.call(Caller.HOME, RetentionOperations.WHY, file))
        .keptUntilMillis()
        .filter(end -> end < link.terms().expiresMillis().orElse(Long.MAX_VALUE));
  }

  @Override
  public Optional<PublicLinks.Inbox> inbox() {
    return link.uploads().map(allowance -> new UploadLink(links, id, target, allowance, visitor));
  }

  @Override
  public String pass() {
    return pass;
  }

  @Override
  public void requireDownloadsLeft() {
    if (link.usedUp()) {
      throw LinkErrors.downloadLimitReached();
    }
  }

  @Override
  public Entry stat(String path) {
    ObjectRef ref = ref(path);
    ObjectInfo info = LinkErrors.hidingNames(() -> files.stat(ref));
    audit("link-view", path);
    return new Entry(path, info.sizeBytes(), info.createdMillis());
  }

  @Override
  public PublicLinks.PreviewSource preview(String path) {
    if (link.terms().limit().isPresent()) {
      throw new MillraceException(
          ErrorCode.ACCESS_DENIED,
          "preview: not available for a link with a download limit: download the file");
    }
    ObjectRef ref = ref(path);
    ObjectInfo info = LinkErrors.hidingNames(() -> files.stat(ref));
    audit("link-view", path);
    return new PublicLinks.PreviewSource(
        info, (range, sink) -> write(out -> files.get(info.ref(), range, out), sink));
  }

  /// Resolves a visitor's path to a file. The path is relative to the link's folder, and must be
  /// empty for a link to a single file.
  private ObjectRef ref(String path) {
    if (link.uploads().isPresent() || (!target.folder() && !path.isEmpty())) {
      throw LinkErrors.noFile();
    }
    ObjectKey key = LinkErrors.hidingNames(() -> new ObjectKey(target.path() + path));
    return new ObjectRef(target.bucket(), key, target.version());
  }

  private String prefix(String path) {
    if (link.uploads().isPresent() || !target.folder() || !(path.isEmpty() || path.endsWith("/"))) {
      throw LinkErrors.noFile();
    }
    return target.path() + path;
  }

  @Override
  public Listing list(String path, Optional<String> after) {
    String prefix = prefix(path);
    int rootLength = target.path().length();
    var cursor = after.map(it -> new ListRequest.Cursor(target.path() + it, Optional.empty()));
    ListPage page =
        LinkErrors.hidingNames(() ->
            files.list(new ListRequest(target.bucket(), prefix, "/", false, cursor, PAGE_ENTRIES)));
    audit("link-view", path);
    return new Listing(
        page.commonPrefixes().stream().map(it -> it.substring(rootLength)).toList(),
        page.entries().stream()
            .filter(it -> !it.key().value().equals(prefix))
            .map(it ->
                new Entry(
                    it.key().value().substring(rootLength), it.sizeBytes(), it.createdMillis()))
            .toList(),
        page.next().map(it -> it.key().substring(rootLength)));
  }

  @Override
  public OpenObject open(String path, Function<ObjectInfo, ByteRange> rangeSelector) {
    ObjectRef ref = ref(path);
    var whole = new AtomicBoolean();
    OpenObject object =
        LinkErrors.hidingNames(() ->
            reads.open(
                ref,
                version -> {
                  ByteRange range = rangeSelector.apply(version);
                  whole.set(range.equals(ByteRange.whole()));
                  return range;
                }));
    // A link that has reached its limit still lets a visitor resume an earlier download. This is
    // only an early check: the request is counted when `Download` sends it.
    if (link.usedUp() && !link.usage().admit(request(object), now()).resumed()) {
      object.close();
      throw LinkErrors.downloadLimitReached();
    }
    return new Download(object, path, whole.get());
  }

  /// Tells the client how to download a file. The plan either lists chunks to read directly from
  /// the storage nodes, or has no chunks, in which case this gateway relays the data.
  @Override
  public LinkPlan plan(String path, String name, long from) {
    ObjectRef ref = ref(path);
    ObjectInfo info = LinkErrors.hidingNames(() -> files.stat(ref));
    LinkPlan relayed = LinkPlan.relayed(name, info.sizeBytes(), info.etag());
    LinkPlan plan =
        link.terms().limit().isPresent() // Storage nodes don't count downloads.
            ? relayed
            : LinkErrors.hidingNames(() -> reads.plan(info, name, from));
    if (!plan.chunks().isEmpty() && !mayHaveTokens()) {
      plan = relayed;
    }
    audit(plan.chunks().isEmpty() ? "link-view" : "link-plan", path);
    return plan;
  }

  /// Returns whether the visitor may receive chunk tokens, with which a client reads directly from
  /// storage nodes. Those nodes trust a token until it expires, so the link must outlast the
  /// tokens.
  ///
  /// Creating the tokens can take as long as a leader election, and the link may be revoked or
  /// changed in that time. This check therefore runs afterwards, and reads the link again. Links to
  /// several files (which have a `role`) never get tokens.
  private boolean mayHaveTokens() {
    return link.role().isEmpty()
        && !link.expired(now() + Grants.VISITOR_LIFETIME.toMillis())
        && LinkErrors.hidingNames(() ->
            links
                .find(id)
                .filter(row ->
                    row.value().terms().equals(link.terms())
                        && links.isStillPermitted(row.value())
                        && !links.isDeleted(row.value()))
                .isPresent());
  }

  private LinkUsage.Request request(OpenObject object) {
    ObjectInfo version = object.info();
    return new LinkUsage.Request(
        visitor.address(), version.id().toString(), version.sizeBytes(), object.part());
  }

  @Override
  public void zip(String path, Consumer<Consumer<OutputStream>> sender) {
    KeyScope folder = LinkErrors.hidingNames(() -> new KeyScope(target.bucket(), prefix(path)));
    zip(List.of(new FolderZip.Part("", folder, Optional.empty())), sender);
  }

  /// Sends an archive as one download.
  void zip(List<FolderZip.Part> parts, Consumer<Consumer<OutputStream>> sender) {
    requireDownloadsLeft();
    try (FolderZip zip = LinkErrors.hidingNames(() -> FolderZip.of(files, parts))) {
      sender.accept(sink -> {
        var _ = countRequest(LinkAccess::countUnresumableDownload);
        parts.forEach(part -> audit("link-download", part.scope()));
        write(
            out ->
                zip.writeVersionsTo(
                    out, file -> audit("link-zip-file", KeyScope.of(file.bucket(), file.key()))),
            sink);
      });
    }
  }

  /// Returns the link's contents as one part of a ZIP archive, under the given name.
  FolderZip.Part asPart(String name) {
    return new FolderZip.Part(name, target.scope(), target.version());
  }

  /// Returns whether the link's creator may still share its file, and the file isn't deleted.
  boolean isUsable() {
    return LinkErrors.hidingNames(() -> links.isStillPermitted(link) && !links.isDeleted(link));
  }

  private static Admission countUnresumableDownload(LinkUsage usage) {
    return new Admission(usage.withOneMoreDownload(), 0, false);
  }

  /// Counts a request in the link's record. The update is conditional, so the download limit holds
  /// even if several gateways count concurrently.
  private Admission countRequest(Function<LinkUsage, Admission> charge) {
    return links.update(
        id,
        () -> {
          Row<StoredLink> row = links.find(id).orElseThrow(LinkErrors::unknownLink);
          Admission admission = charge.apply(row.value().usage());
          if (!admission.resumed() && row.value().usedUp()) {
            throw LinkErrors.downloadLimitReached();
          }
          try {
            links.store(row, admission.usage());
          } catch (MillraceException e) {
            // If the disk is too full to store the count, allow the download anyway, unless the
            // link has a download limit to enforce.
            if (e.code() != ErrorCode.DISK_FULL || row.value().terms().limit().isPresent()) {
              throw e;
            }
          }
          return admission;
        });
  }

  /// Records that a request has ended. Each download has a byte budget for resuming, and a
  /// request's full length is charged to it in advance (see `LinkUsage`). This refunds the bytes
  /// that were not sent.
  private void refundUnsentBytes(long downloadNumber, long unsentBytes) {
    try {
      var _ =
          links.update(
              id,
              () -> {
                Optional<Row<StoredLink>> row = links.find(id);
                row.ifPresent(it ->
                    links.store(
                        it, it.value().usage().afterRequest(downloadNumber, unsentBytes, now())));
                return row;
              });
    } catch (MillraceException e) {
      LOG.info("event=link-not-settled link={} reason=\"{}\"", id, e.getMessage());
    }
  }

  private static void write(Consumer<OutputStream> writer, OutputStream sink) {
    var _ =
        LinkErrors.hidingNames(() -> {
          writer.accept(sink);
          return sink;
        });
  }

  private long now() {
    return links.parts().clock().currentMillis();
  }

  private void audit(String action, String path) {
    links.parts().audit().record(visitor, action, link.auditSubject(id, path));
  }

  private void audit(String action, KeyScope place) {
    links.parts().audit().record(visitor, action, id + " " + place);
  }

  /// A range of a version, which is counted against the link when it is sent.
  ///
  /// If the link has no download limit, a request counts as a new download only if it starts at the
  /// first byte. With a limit, `LinkUsage` decides whether the request resumes an earlier download.
  private final class Download implements OpenObject {
    private final OpenObject object;
    private final String path;
    private final boolean isFullDownload;

    Download(OpenObject object, String path, boolean isFullDownload) {
      this.object = object;
      this.path = path;
      this.isFullDownload = isFullDownload;
    }

    @Override
    public void writeTo(OutputStream sink) {
      if (link.terms().limit().isEmpty()) {
        // A request that starts after the first byte resumes a download, and isn't counted. For any
        // other request, the right side of `||` counts a new download and evaluates to false.
        begin(part().offset() > 0 || countRequest(LinkAccess::countUnresumableDownload).resumed());
        write(object::writeTo, sink);
        return;
      }
      Admission admission = countRequest(usage -> usage.admit(request(object), now()));
      begin(admission.resumed());
      var counted = new CountingOutput(sink);
      try {
        write(object::writeTo, counted);
      } catch (RuntimeException e) {
        // Refund at least one byte, because a refund of 0 says that the request was completed.
        refundUnsentBytes(admission.number(), Math.max(1, part().length() - counted.bytes));
        throw e;
      }
      refundUnsentBytes(admission.number(), 0);
    }

    private void begin(boolean resumed) {
      audit(resumed ? "link-resume" : "link-download", path);
      if (!resumed && !isFullDownload) {
        partialDownloadCounter.accept(info());
      }
    }

    @Override
    public ObjectInfo info() {
      return object.info();
    }

    @Override
    public ByteRange.Resolved part() {
      return object.part();
    }

    @Override
    public void close() {
      object.close();
    }
  }

  /// Counts the bytes written, including those of a failed write, because some of them may have
  /// arrived.
  private static final class CountingOutput extends OutputStream {
    private final OutputStream sink;
    private long bytes;

    CountingOutput(OutputStream sink) {
      this.sink = sink;
    }

    @Override
    public void write(int b) throws IOException {
      bytes++;
      sink.write(b);
    }

    @Override
    public void write(byte[] buffer, int offset, int length) throws IOException {
      bytes += length;
      sink.write(buffer, offset, length);
    }

    @Override
    public void flush() throws IOException {
      sink.flush();
    }
  }
}
