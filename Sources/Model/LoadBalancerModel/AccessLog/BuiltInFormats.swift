extension AccessLogSettings {
    /// The format that applies, in HAProxy's tags; nil for JSON.
    public func effectiveFormat(isHTTP: Bool) -> String? {
        if let format { return format == Self.json ? nil : format }
        let counts: String = "%ac/%fc/%bc/%sc/%rc %sq/%bq"
        if !isHTTP || usesTCPLayout == true { return "%ci:%cp [%t] %ft %b/%s %Tw/%Tc/%Tt %B %ts \(counts)" }
        if httpLayout == .commonLogFormat {
            return "%{+Q}o %{-Q}ci - - [%trg] %r %ST %B \"\" \"\" %cp %ms %ft %b %s %TR %Tw %Tc %Tr %Ta %tsc "
                + "%ac %fc %bc %sc %rc %sq %bq %CC %CS %hrl %hsl"
        }
        let http: String = "%ci:%cp [%tr] %ft %b/%s %TR/%Tw/%Tc/%Tr/%Ta %ST %B %CC %CS %tsc \(counts) %hr %hs %{+Q}r"
        // The zeros are HAProxy's error codes of the connection and the handshake, which a request has got past.
        return usesHTTPSLayout == true
            ? "\(http) 0/0000000000000000/0/0/%[ssl_fc_is_resumed] %[ssl_fc_sni]/%sslv/%sslc" : http
    }
}
