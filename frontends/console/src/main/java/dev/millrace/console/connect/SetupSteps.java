package dev.millrace.console.connect;

import dev.millrace.client.operation.AccessKeyOperations.IssuedAccessKey;
import java.util.List;
import java.util.Optional;

/// The instructions and ready-to-paste snippets that the web console shows for connecting a client
/// to this server: the command-line client, Python, or rclone (to mount the files as a drive).
///
/// @param system the user's operating system, which determines the shell syntax
/// @param target the server's URL. If the client must be told to trust the server's certificate, it
///   also has that certificate's chain and fingerprint
/// @param folder the bucket or folder that the credential is limited to
public record SetupSteps(ClientSystem system, ClientTarget target, Optional<String> folder) {
  private static final String CERTIFICATE_FILE = "\"$HOME/.millrace-certificate.pem\"";
  private static final String MOUNT_POINT = "\"$HOME/millrace-drive\"";

  /// One step of the instructions.
  ///
  /// @param id the HTML ID of the snippet's element
  /// @param snippet the text to paste, or an empty string if there is none
  public record Step(String id, String title, String text, String snippet) {}

  List<Step> commandLine(String token) {
    String login =
        "echo %s | millrace login %s --token-stdin%s"
            .formatted(
                system.quote(token),
                system.quote(target.url()),
                target.fingerprint().map(it -> " --fingerprint " + it).orElse(""));
    // The last step leaves out the folder if Windows would alter special characters in its name.
    return List.of(
        new Step(
            "install",
            "Install the client",
            "Install Java 25 or later. Get the Millrace client ZIP from your administrator, extract it, and add its folder to your PATH.",
            ""),
        new Step(
            "setup",
            "Log in",
            "Paste this into %s. If this computer also runs a Millrace node, first set MILLRACE_HOME to a new folder."
                .formatted(system.terminal()),
            login),
        new Step(
            "list",
            "List your files",
            "To keep uploading a folder, see --watch in “millrace help sync”.",
            "millrace ls"
                + folder
                    .filter(system::reachesCommandUnchanged)
                    .map(it -> " " + system.quote(it))
                    .orElse("")));
  }

  List<Step> python(String token) {
    // The URL, token and fingerprint need no escaping in a Python string, because they contain
    // neither quotes nor backslashes.
    String code =
        "import millrace\n\nmr = millrace.connect(\n    \"%s\",\n    token=\"%s\",\n%s)"
            .formatted(
                target.url(),
                token,
                target.fingerprint().map(it -> "    fingerprint=\"" + it + "\",\n").orElse(""));
    String variables =
        system.setVariable("MILLRACE_URL", target.url())
            + "\n"
            + system.setVariable("MILLRACE_TOKEN", token)
            + target
                .fingerprint()
                .map(it -> "\n" + system.setVariable("MILLRACE_FINGERPRINT", it))
                .orElse("");
    return List.of(
        new Step(
            "install",
            "Install the package",
            "Get a copy of Millrace’s clients/python folder from your administrator, and run this inside it.",
            "pip install \".[pandas]\""),
        new Step("setup", "Connect", "Paste this into your script or notebook.", code),
        new Step(
            "variables",
            "Keep the token out of shared code",
            "If others will see your code, paste this into %s instead. Start Python from there, and call millrace.connect() without arguments."
                .formatted(system.terminal()),
            variables));
  }

  List<Step> rclone(IssuedAccessKey key) {
    String setup =
        "rclone config create millrace s3 provider=Other %s %s %s"
            .formatted(
                system.quote("endpoint=" + target.url()),
                system.quote("access_key_id=" + key.accessKey()),
                system.quote("secret_access_key=" + key.secretKey()));
    String options = " --vfs-cache-mode writes --dir-cache-time 30s";
    // If rclone must be told to trust the server's certificate, the snippet saves it in a file.
    if (!target.chain().isEmpty()) {
      setup = system.writeFile(CERTIFICATE_FILE, target.pem().strip()) + "\n" + setup;
      options += " --ca-cert " + CERTIFICATE_FILE;
    }
    String remote = system.quote("millrace:" + folder.orElse(""));
    String mount =
        switch (system) {
          case WINDOWS -> "rclone mount " + remote + " M: --network-mode";
          case MACOS ->
              "mkdir -p " + MOUNT_POINT + "\nrclone nfsmount " + remote + " " + MOUNT_POINT;
          case LINUX -> "mkdir -p " + MOUNT_POINT + "\nrclone mount " + remote + " " + MOUNT_POINT;
        };
    String install =
        switch (system) {
          case WINDOWS ->
              "Install rclone from rclone.org and WinFsp from winfsp.dev, and add rclone to your PATH.";
          case MACOS -> "Install the current version from rclone.org.";
          case LINUX -> "Install your distribution’s rclone and fuse3 packages.";
        };
    String place =
        system == ClientSystem.WINDOWS ? "as drive M:" : "in millrace-drive in your home folder";
    return List.of(
        new Step("install", "Install rclone", install, ""),
        new Step(
            "setup",
            "Add this server",
            "Paste this into %s once. It creates or replaces the rclone remote named “millrace”."
                .formatted(system.terminal()),
            setup),
        new Step(
            "mount",
            "Open the drive",
            "Your files appear %s while this command runs. Changes are uploaded a few seconds after you close a file."
                .formatted(place),
            mount + options));
  }
}
