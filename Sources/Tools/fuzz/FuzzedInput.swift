import Fuzzing
import Glibc

/// The program of `make fuzz`: libFuzzer brings `main`, and calls this with ever stranger bytes.
private let input: HostileInput = {
    let name = getenv("FUZZ_PARSER").map { String(cString: $0) } ?? ""
    if let input = HostileInput(rawValue: name) { return input }
    print("FUZZ_PARSER must be one of: \(HostileInput.allCases.map(\.rawValue).joined(separator: " "))")
    exit(2)
}()

/// Ends the program when a promise is broken, so that libFuzzer keeps the bytes.
@c(LLVMFuzzerTestOneInput)
public func examineOneInput(_ start: UnsafePointer<UInt8>?, _ count: Int) -> Int32 {
    do throws(BrokenPromise) {
        try input.examine(Array(UnsafeBufferPointer(start: start, count: count)))
    } catch {
        print("\nbroken: \(error)")
        fflush(nil)
        abort()
    }
    return 0
}
