package dev.millrace.node.contract;

/// The ways in which files get into and out of the store. These are the contract's columns.
enum EntryPoint {
  COMMAND_LINE(new ClientDrivers.CommandLine()),
  SYNC(new ClientDrivers.Sync()),
  MOUNT(new ClientDrivers.Mount()),
  S3(new ClientDrivers.S3()),
  HTTP_API(new ClientDrivers.HttpApi()),
  CONSOLE(new ClientDrivers.Console()),
  SHARE_LINK(new ClientDrivers.ShareLink()),
  UPLOAD_LINK(new ClientDrivers.UploadLink()),
  IMPORT(new ClientDrivers.Import()),
  COMMAND(new JobDrivers.Command()),
  RULE(new JobDrivers.Rule()),
  QUERY(new JobDrivers.Query()),
  ANALYSIS(new JobDrivers.Analysis()),
  STEP(new JobDrivers.PipelineStep()),
  RUNNER(new RunnerDriver());

  @SuppressWarnings("ImmutableEnumChecker") // Drivers have no state.
  final Driver driver;

  EntryPoint(Driver driver) {
    this.driver = driver;
  }
}
