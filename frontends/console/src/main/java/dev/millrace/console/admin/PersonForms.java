package dev.millrace.console.admin;

import dev.millrace.client.operation.AccountOperations.Named;
import dev.millrace.client.operation.SignInOperations;
import dev.millrace.client.operation.SignInOperations.SetProfile;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import java.util.Optional;

/// The forms on an account's page for the user's profile, invitation and second factor.
public final class PersonForms {
  /// The dialog with an invitation link.
  ///
  /// @param warnings sentences about the new account, or an empty string
  public record Invitation(SignInOperations.InvitationLink link, String warnings) {}

  private PersonForms() {}

  /// Registers the routes of the forms.
  ///
  /// @param accountPath the path template of an account's page
  static void addTo(Routes routes, String accountPath) {
    routes.post(accountPath + "/profile", PersonForms::setProfile);
    routes.post(
        accountPath + "/invite",
        request -> invite(request, request.path("name"), /* warnings= */ ""));
    routes.get(accountPath + "/second-factor", PersonForms::askToReset);
    routes.post(
        accountPath + "/second-factor",
        request -> {
          String name =
              request
                  .call(SignInOperations.RESET_SECOND_FACTOR, new Named(request.path("name")))
                  .name();
          request.done(
              "Turned off two-factor authentication for " + name + ".", PeoplePages.url(name));
        });
  }

  static void invite(ConsoleRequest request, String name, String warnings) {
    request.dialog(
        "admin/invitation-link",
        new Invitation(request.call(SignInOperations.INVITE, new Named(name)), warnings));
  }

  private static void setProfile(ConsoleRequest request) {
    String name = request.path("name");
    Form form = request.form();
    request.call(
        SignInOperations.SET_PROFILE,
        new SetProfile(
            Optional.of(name),
            Optional.of(form.text("full-name")),
            Optional.of(form.text("email"))));
    request.done("Saved the profile for " + name + ".", PeoplePages.url(name));
  }

  private static void askToReset(ConsoleRequest request) {
    String name = request.path("name");
    request.confirm(
        "Turn off two-factor authentication for " + name + "?",
        "Do this only if the person has lost both their phone and their recovery codes, and you have confirmed their identity. They will be signed out everywhere.",
        "Turn off");
  }
}
