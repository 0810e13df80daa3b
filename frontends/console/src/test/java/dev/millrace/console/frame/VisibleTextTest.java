package dev.millrace.console.frame;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class VisibleTextTest {
  @Test
  void invisibleCharactersAreMarked() {
    Map.of(
            "invoice\u202Etxt.exe", "invoice⟨U+202E⟩txt.exe",
            "שלום\u202Etxt.exe", "שלום⟨U+202E⟩txt.exe",
            "a\u2067b\u2069", "a⟨U+2067⟩b⟨U+2069⟩",
            "re\u200Bport\u200D\u200F", "re⟨U+200B⟩port⟨U+200D⟩⟨U+200F⟩",
            "\uFEFFa\u00A0b\u00AD", "⟨U+FEFF⟩a⟨U+00A0⟩b⟨U+00AD⟩",
            "\u3164\u2800", "⟨U+3164⟩⟨U+2800⟩",
            "a\uFE0F\uDB40\uDC61", "a⟨U+FE0F⟩⟨U+E0061⟩",
            "😀\u200D.txt", "😀⟨U+200D⟩.txt",
            "שלום/a\u200F", "שלום/a⟨U+200F⟩")
        .forEach((name, shown) -> assertThat(VisibleText.name(name)).isEqualTo(shown));
  }

  @Test
  void straySpacesAreMarkedInNamesButNotInSentences() {
    Map.of(
            " lab", "␣lab",
            "lab ", "lab␣",
            " ", "␣",
            "a / b/c d", "a␣/␣b/c d",
            "a.pdf   b.exe", "a.pdf␣␣␣b.exe",
            "Name - Subname .gpx", "Name - Subname␣.gpx",
            "資料\u3000", "資料⟨U+3000⟩")
        .forEach((name, shown) -> {
          assertThat(VisibleText.name(name)).isEqualTo(shown);
          assertThat(VisibleText.text(name)).isEqualTo(name);
        });
  }

  @Test
  void ordinaryNamesInAnyScriptAreUnchanged() {
    assertThat(
            List.of(
                "Night 3 (copy) $1 \\.csv",
                "تقرير المريض ٢٠٢٧.pdf",
                "\u200F\u200Fעותק של דוח (2)\u200F.docx",
                "می\u200Cخواهم.txt",
                "ශ්\u200Dරී ලංකා",
                "ภาษา\u200Bไทย",
                "会議\u3000資料 葛\uDB40\uDD00.txt",
                "👩🏽\u200D🔬 ❤\uFE0F\u200D🔥 🏳\uFE0F\u200D🌈 👨\u200D⚕\uFE0F 1\uFE0F\u20E3 🇩🇪.png",
                "🏴\uDB40\uDC67\uDB40\uDC62\uDB40\uDC73\uDB40\uDC63\uDB40\uDC74\uDB40\uDC7F",
                "😀 a 😀/b",
                "Screenshot at 9.41.07\u202FAM.png",
                "Cafe\u0301"))
        .allSatisfy(name -> assertThat(VisibleText.name(name)).isEqualTo(name));
  }

  @Test
  void differentLatinNamesNeverLookAlikeInABrowser() {
    List<String> parts =
        List.of("a", "b", ".", "/", " ", " ", "\u200B", "\u200C", "\u200F", "\u202E", "\u00A0");
    var random = new Random(263);
    Map<String, String> byAppearance = new HashMap<>();
    for (int i = 0; i < 5000; i++) {
      String name =
          random
              .ints(1 + random.nextInt(5), 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining());
      String shown = VisibleText.name(name);
      String appearance = shown.replaceAll("\\p{Cf}", "").replaceAll("\\p{Z}+", " ").strip();
      assertThat(byAppearance.computeIfAbsent(appearance, _ -> name)).isEqualTo(name);
      assertThat(VisibleText.name(shown)).isEqualTo(shown);
    }
  }
}
