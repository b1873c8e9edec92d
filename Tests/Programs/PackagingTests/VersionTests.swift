import Processes
import TestSupport
import Testing

@Suite
struct VersionTests {
    @Test(arguments: Checkout.shipped)
    func `Every program reports the version and commit of the build`(program: String) throws {
        let result = try Checkout.run("\"$programs/\(program)\" --version")
        #expect(result.isSuccess, "\(result.errors.text)")
        #expect(result.output.text.wholeMatch(of: /\d\S* \(commit ([0-9a-f]{10,}(-dirty)?|unknown)\)\n/) != nil)
        #expect(result.output.text == (try Checkout.run("\"$programs/haven\" --version")).output.text)
    }

    /// A repository with only the version script, and nine commits after the one that set the version.
    private static let repository = """
        mkdir -p repository/packaging
        cd repository
        cp "$root/packaging/version" "$root/packaging/.gitattributes" packaging
        echo 1.4.0 >packaging/version.txt
        git init -q
        git add .
        commit() { git -c user.name=test -c user.email=test@example.org commit -q --allow-empty -m change; }
        for _ in 0 1 2 3 4 5 6 7 8 9; do commit; done
        versions() { packaging/version | sed "s/$(git -C "$top" rev-parse --short=10 HEAD)/HEAD/"; }
        top=$PWD

        """

    @Test
    func `The version counts commits and marks uncommitted changes`() throws {
        let result = try Checkout.run(
            Self.repository + """
                versions
                echo >>packaging/.gitattributes
                versions
                git add .
                commit
                versions
                echo 1.4.1 >packaging/version.txt
                git add .
                commit
                versions
                HAVEN_VERSION=2.0~rc1 versions
                """
        )
        #expect(
            result.output.text == "1.4.0.9 HEAD\n1.4.0.9+dirty HEAD-dirty\n1.4.0.10 HEAD\n1.4.1 HEAD\n2.0~rc1 HEAD\n"
        )
    }

    /// Builds were once numbered 0.1.N by their commit count.
    @Test(.enabled(if: ["dpkg", "rpm"].allSatisfy { Invocation.find($0) != nil }, "needs dpkg and rpm"))
    func `dpkg and rpm sort every build after the one before it`() throws {
        let result = try Checkout.run(
            Self.repository + """
                previous=0.1.99999+dirty
                later() {
                  version=$(packaging/version | cut -d' ' -f1)
                  if dpkg --compare-versions "$version" gt "$previous"; then printf 'dpkg '; fi
                  rpm --eval "%{lua: print(rpm.vercmp('$version', '$previous'))}"
                  previous=$version
                }
                cp "$root/packaging/version.txt" packaging
                for _ in 1 2; do
                  git add .
                  commit
                  later
                  echo >>packaging/.gitattributes
                  later
                done
                echo 1000.0.0 >packaging/version.txt
                git add .
                commit
                later
                """
        )
        #expect(result.output.text == String(repeating: "dpkg 1\n", count: 5), "\(result.errors.text)")
    }

    @Test
    func `Sources without full history claim only what they know`() throws {
        let result = try Checkout.run(
            Self.repository + """
                git clone -q --depth 1 "file://$top" shallow
                mkdir archive copy
                git archive HEAD | tar -x -C archive
                cp -r packaging copy
                for directory in shallow archive copy; do (cd $directory && versions); done
                """
        )
        #expect(result.output.text == "1.4.0 HEAD\n1.4.0 HEAD\n1.4.0 unknown\n")
    }

    @Test(arguments: ["v1", "1 2", "1\"", "1-2"])
    func `A version that dpkg or the compiler would misread is refused`(version: String) throws {
        let result = try Checkout.run("HAVEN_VERSION='\(version)' \"$root/packaging/version\"")
        #expect(!result.isSuccess)
        #expect(result.errors.text.hasPrefix("VERSION \"\(version)\" is not valid"))
    }
}
