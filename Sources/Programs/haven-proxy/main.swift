import BuildVersion
import CLinux

if CommandLine.arguments.dropFirst() == ["--version"] {
    print(BuildVersion.text())
    exit(0)
}
exit(ProxyArguments.parse(Array(CommandLine.arguments.dropFirst())).run())
