# shellcheck shell=bash
# Prepares Wine for the scenario, and sets `client` and `java` to the commands that run under it.
# shellcheck disable=SC2034

export WINEPREFIX=$PWD/wine WINEDLLOVERRIDES='mscoree,mshtml=' WINEDEBUG=-all
wineboot --init > wine.log 2>&1
wineserver --wait
rm "$WINEPREFIX/dosdevices/z:" # It would expose Linux's /proc.
wineserver --persistent=60 >> wine.log 2>&1
wineboot >> wine.log 2>&1 # Otherwise its services would inherit the first command's pipes.
mv 'the client' "$WINEPREFIX/drive_c/"
cd "$WINEPREFIX/drive_c" || exit
cp -R "$WINDOWS_JDK" jdk

# Java's default source of random seeds lists the network interfaces, which crashes under Wine 8.
number=0
for provider in SunMSCAPI SUN SunRsaSign SunEC SunJSSE SunJCE; do
  echo "security.provider.$((++number))=$provider"
done > security
options=(-XX:-PrintWarnings --enable-preview -XX:TieredStopAtLevel=1 -Djava.net.preferIPv4Stack=true -Djava.security.properties=C:/security)
windows=(env 'JAVA_HOME=C:\jdk' 'WINEPATH=C:\the client' "MILLRACE_JAVA_OPTS=${options[*]}" wine)
client=("${windows[@]}" 'C:\the client\millrace.exe')
java=(wine 'C:\jdk\bin\java.exe' "${options[@]}")

# The Windows JDK is version 24, so the classes must be relabelled before it loads them.
fails 'Java 25 or later was not found' version
python3 - 'the client'/lib/millrace-*.jar << 'END'
import sys, zipfile
for path in sys.argv[1:]:
    with zipfile.ZipFile(path) as jar:
        entries = {name: jar.read(name) for name in jar.namelist()}
    with zipfile.ZipFile(path, "w") as jar:
        for name, data in entries.items():
            jar.writestr(name, data[:7] + bytes([68]) + data[8:] if name.endswith(".class") else data)
END

"${windows[@]}" cmd /c millrace.cmd version | grep -q '^millrace '
# Like PowerShell, Wine quotes only the arguments that contain a space.
{ mr help 'R&D^%PATH%.csv' 2>&1 || true; } | grep -F "'R&D^%PATH%.csv'"
