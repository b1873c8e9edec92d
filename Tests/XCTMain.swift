// Without an entry point, SwiftPM searches the compiler's index for XCTest cases, and so needs an index to be written.
import Testing
import XCTest

if CommandLine.arguments.contains("swift-testing") { await Testing.__swiftPMEntryPoint() as Never }
XCTMain([]) as Never
