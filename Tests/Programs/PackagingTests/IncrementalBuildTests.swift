import Processes
import TestSupport
import Testing

/// Builds a package in which the program knows the type `Inner` only through another module.
@Suite
struct IncrementalBuildTests {
    private static let package = #"""
        mkdir -p Sources/Group/Inner Sources/Group/Outer Sources/Group/print-size Tests
        cat >Package.swift <<END
        // swift-tools-version: 6.3
        import PackageDescription
        let package = Package(name: "sizes", targets: [
            .target(name: "Inner", path: "Sources/Group/Inner"),
            .target(name: "Outer", dependencies: ["Inner"], path: "Sources/Group/Outer"),
            .executableTarget(name: "print-size", dependencies: ["Outer"], path: "Sources/Group/print-size"),
        ])
        END
        printf '%s\n' 'internal import Inner' 'public struct Outer { var inner: Inner }' >Sources/Group/Outer/Outer.swift
        printf '%s\n' 'import Outer' 'print(MemoryLayout<Outer>.size)' >Sources/Group/print-size/main.swift
        fields() { echo "public struct Inner { public var $1: Int64 }" >Sources/Group/Inner/Inner.swift; }
        build() {
          "$root/packaging/invalidate-dependents" .build/release
          "$swift" build -c release >log || { cat log >&2; exit 1; }
          .build/release/print-size
        }

        """#

    @Test
    func `A new field reaches a module that depends on it indirectly`() throws {
        let environment = Invocation.currentEnvironment()
        let result = try Checkout.run(
            """
            swift=$(PATH='\(environment["PATH"] ?? "")' SWIFT='\(environment["SWIFT"] ?? "")' "$root/.ci/find-swift")
            \(Self.package)
            fields first && build
            fields 'first, second' && build
            build
            grep -c Compiling log || true
            """
        )
        #expect(result.isSuccess, "\(result.errors.text)")
        #expect(result.output.text == "8\n16\n16\n0\n")
    }
}
