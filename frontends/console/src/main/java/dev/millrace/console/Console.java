package dev.millrace.console;

import dev.millrace.base.Clock;
import dev.millrace.client.Access;
import dev.millrace.console.access.AccessPages;
import dev.millrace.console.account.AccountPages;
import dev.millrace.console.account.SignInPages;
import dev.millrace.console.admin.AlertPages;
import dev.millrace.console.admin.AuditPages;
import dev.millrace.console.admin.GroupPages;
import dev.millrace.console.admin.MachinePages;
import dev.millrace.console.admin.PeoplePages;
import dev.millrace.console.admin.QuotaForms;
import dev.millrace.console.admin.SettingsPages;
import dev.millrace.console.admin.VolunteerPages;
import dev.millrace.console.analyses.ListPages;
import dev.millrace.console.backup.BackupPages;
import dev.millrace.console.connect.ConnectPages;
import dev.millrace.console.connect.GatewayEndpoints;
import dev.millrace.console.connect.WatcherPages;
import dev.millrace.console.files.Downloads;
import dev.millrace.console.files.FileChanges;
import dev.millrace.console.files.FilePages;
import dev.millrace.console.files.FolderPages;
import dev.millrace.console.files.FolderSize;
import dev.millrace.console.files.Picker;
import dev.millrace.console.files.ShareDialog;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.images.ImagePages;
import dev.millrace.console.jobs.JobActions;
import dev.millrace.console.jobs.JobForm;
import dev.millrace.console.jobs.JobLogs;
import dev.millrace.console.jobs.JobPages;
import dev.millrace.console.jobs.ResultActions;
import dev.millrace.console.jobs.RulePages;
import dev.millrace.console.live.EventStream;
import dev.millrace.console.live.LiveData;
import dev.millrace.console.overview.OverviewPage;
import dev.millrace.console.runs.RunPages;
import dev.millrace.console.share.AccountSharePages;
import dev.millrace.console.share.LinkPages;
import dev.millrace.console.share.SharePages;
import dev.millrace.console.sql.SqlPages;
import dev.millrace.http.Route;
import dev.millrace.sandbox.Sandbox;
import java.util.List;

/// Registers all pages of the web console. See decision 45.
public final class Console {
  private Console() {}

  /// Returns the console's routes for a gateway. The gateway doesn't authenticate them, because the
  /// console checks the session itself. Templates and assets are loaded on first use.
  public static List<Route> routes(
      Access access, Sandbox sandbox, GatewayEndpoints endpoints, Clock clock) {
    Routes routes = new Routes(access, clock);
    LiveData live = new LiveData(clock);
    EventStream.addTo(routes, live);
    OverviewPage.addTo(routes, live);
    SignInPages.addTo(routes);
    AccountPages.addTo(routes);
    ConnectPages.addTo(routes, endpoints);
    WatcherPages.addTo(routes);
    FolderPages.addTo(routes);
    FilePages.addTo(routes);
    FileChanges.addTo(routes);
    Downloads.addTo(routes);
    ImagePages images = ImagePages.addTo(routes, sandbox, clock);
    Picker.addTo(routes);
    FolderSize.addTo(routes);
    ListPages.addTo(routes);
    SharePages.addTo(routes, access, images);
    ShareDialog.addTo(routes);
    LinkPages.addTo(routes);
    AccountSharePages.addTo(routes, access);
    JobForm.addTo(routes);
    RulePages.addTo(routes);
    SqlPages.addTo(routes);
    RunPages.addTo(routes, live);
    JobPages.addTo(routes, live);
    JobActions.addTo(routes);
    ResultActions.addTo(routes);
    JobLogs.addTo(routes, live);
    Routes admin = routes.forAdministrators();
    MachinePages.addTo(routes);
    VolunteerPages.addTo(admin);
    PeoplePages.addTo(admin);
    QuotaForms.addTo(routes);
    GroupPages.addTo(admin);
    AccessPages.addTo(admin);
    AuditPages.addTo(admin);
    BackupPages.addTo(admin, live);
    SettingsPages.addTo(admin);
    AlertPages.addTo(admin);
    return routes.all();
  }
}
