package dev.millrace.node;

import dev.millrace.backup.BackupAdmin;
import dev.millrace.backup.BackupMaster;
import dev.millrace.base.Clock;
import dev.millrace.base.IdSource;
import dev.millrace.client.Millrace;
import dev.millrace.content.ContentStore;
import dev.millrace.content.LocalFiles;
import dev.millrace.content.SharedReads;
import dev.millrace.home.config.NodeConfig;
import dev.millrace.net.Catalog;
import dev.millrace.net.VolumeLeases;
import dev.millrace.net.duty.Duties;
import dev.millrace.records.feed.OriginCatalog;
import dev.millrace.rights.accounts.StoredSandboxPolicy;
import dev.millrace.service.Service;
import dev.millrace.service.events.EventSender;
import dev.millrace.service.retention.Requests;
import dev.millrace.volunteers.VolunteerEndpoint;
import dev.millrace.wire.seal.MasterKeys;
import dev.millrace.worker.ProxyWorkers;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/// Connects what callers use: the files, the service with its accounts and rights, and the endpoint
/// for volunteers. One machine and each gateway of a cluster have the same. The service is made
/// only when it is asked for, so that a file command does not pay for it. Thread-safe.
final class ServiceAssembly {
  /// Where files are kept. The assembly closes none of these.
  record Store(Catalog catalog, ContentStore content, VolumeLeases leases, MasterKeys keys) {}

  private final Store store;
  private final IdSource ids;
  private final Clock clock;
  private final Duties duties;
  private final Duration keepResults;
  private final Requests requests;
  private final LocalFiles files;

  ServiceAssembly(Store store, NodeConfig config, IdSource ids, Duties duties) {
    this.duties = duties;
    this.clock = duties.clock();
    this.store =
        new Store(
            new OriginCatalog(store.catalog(), clock),
            store.content(),
            store.leases(),
            store.keys());
    this.ids = ids;

    this.keepResults = config.keepResults();
    this.requests = new Requests(store.catalog(), clock, config.keepResults());
    this.files =
        new LocalFiles(this.store.catalog(), store.content(), store.leases(), ids, requests::count);
  }

  /// The files, without a check of rights. Their downloads count for the rules of retention.
  LocalFiles files() {
    return files;
  }

  /// Makes the service, which the caller closes.
  ///
  /// @param engine serves [#files]
  /// @param publicUrl the address at which people reach this node, once it is known
  /// @param shared reads the files of share links
  Service newService(
      Millrace engine,
      Supplier<Optional<String>> publicUrl,
      SharedReads shared,
      BackupMaster backups,
      boolean inCluster) {
    var service =
        new Service(
            new Service.Parts(
                engine,
                store.catalog(),
                store.content(),
                store.keys(),
                ids,
                clock,
                publicUrl,
                requests),
            shared,
            duties);
    new BackupAdmin(
            store.catalog(), backups, service.audit(), store.keys(), ids, clock, keepResults)
        .addTo(service.handlers());
    new StoredSandboxPolicy(store.catalog()).addTo(service.handlers(), service.audit(), inCluster);
    return service;
  }

  EventSender newEventSender() {
    return new EventSender(store.catalog(), store.keys(), duties);
  }

  /// Makes the endpoint for volunteers, which the caller closes before the service.
  VolunteerEndpoint newVolunteerEndpoint(Service service, ProxyWorkers host) {
    return new VolunteerEndpoint(service.volunteers(), host, ids, duties);
  }
}
